-- The tables that the guide's blocks name. Block 11 needs more than 10,000 dead rows that are less than a fifth of the table.
DROP TABLE IF EXISTS customers, orders, large_table;
CREATE TABLE customers (customer_id integer PRIMARY KEY, customer_name varchar(100) NOT NULL, email varchar(255),
    created_at timestamp DEFAULT CURRENT_TIMESTAMP, credit_limit decimal(10, 2));
CREATE TABLE orders (order_id bigint, customer_id integer, order_date date NOT NULL, total_amount decimal(12, 2))
    PARTITION BY RANGE (order_date) (PARTITION orders_2020 VALUES LESS THAN ('2021-01-01'),
        PARTITION orders_2024 VALUES LESS THAN ('2025-01-01'), PARTITION orders_2025 VALUES LESS THAN ('2026-01-01'));
CREATE TABLE large_table (id int, value text);
CREATE INDEX idx_unused_index ON customers (customer_name);
INSERT INTO customers (customer_id, customer_name, email, credit_limit)
    SELECT n, 'customer ' || n, 'user' || n || '@example.com', n FROM generate_series(1, 60000) n;
UPDATE customers SET email = 'user@example.com' WHERE customer_id = 1;
INSERT INTO orders SELECT n, n, date '2020-01-01' + n, 10 FROM generate_series(1, 2000) n;
INSERT INTO large_table SELECT n, repeat(md5(n::text), 8) FROM generate_series(1, 20000) n;
