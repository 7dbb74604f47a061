# RustyDB: one static library a folder (arrows of #include point down, see tools/layers.txt),
# the programs on top of them, and the tests beside them.
cmake_minimum_required(VERSION 3.25)
project(rustydb LANGUAGES C)

option(RUSTYDB_WERROR "Treat warnings as errors" OFF)
option(RUSTYDB_COVERAGE "Build with gcov instrumentation" OFF)
option(RUSTYDB_LTO "Link the server with link-time optimization (gcc)" OFF)
option(RUSTYDB_FUZZ "Build the libFuzzer programs (clang)" OFF)
set(RUSTYDB_SANITIZE "" CACHE STRING "Sanitizers, as -fsanitize= takes them")

set(CMAKE_C_STANDARD 17)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
add_link_options(LINKER:--build-id) # node/crash/crash_report.c tells builds apart by it
set(CMAKE_C_FLAGS_RELEASE "-O2 -g1") # Backtraces need lines only. Describing variables slows the build down.
set(CMAKE_C_FLAGS_DEBUG "-O1 -g -DRUSTYDB_DEBUG=1")

find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
pkg_check_modules(UV REQUIRED IMPORTED_TARGET libuv)
pkg_check_modules(PROTOBUF_C REQUIRED IMPORTED_TARGET libprotobuf-c)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(LZ4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(PCRE2 REQUIRED IMPORTED_TARGET libpcre2-8)
pkg_check_modules(IDN REQUIRED IMPORTED_TARGET libidn)
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
pkg_check_modules(MHD REQUIRED IMPORTED_TARGET libmicrohttpd)
pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)
pkg_check_modules(CRYPTO REQUIRED IMPORTED_TARGET libcrypto)
pkg_check_modules(SSL REQUIRED IMPORTED_TARGET openssl>=3)
pkg_check_modules(SYSTEMD REQUIRED IMPORTED_TARGET libsystemd)
pkg_check_modules(LIBPQ REQUIRED IMPORTED_TARGET libpq)
pkg_check_modules(EDIT REQUIRED IMPORTED_TARGET libedit)
pkg_check_modules(CMOCKA IMPORTED_TARGET cmocka)
find_program(PROTOC_C protoc-c REQUIRED)

add_library(rustydb_options INTERFACE)
target_include_directories(rustydb_options INTERFACE ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR}/gen)
target_compile_definitions(rustydb_options INTERFACE _GNU_SOURCE)
target_compile_options(rustydb_options INTERFACE
    -Wall -Wextra -Wshadow -Wconversion -Wstrict-prototypes -Wmissing-prototypes -Wvla -Wundef
    -Wformat=2 -Wnull-dereference -fno-omit-frame-pointer -fno-strict-aliasing)
if(CMAKE_C_COMPILER_ID STREQUAL "GNU")
    target_compile_options(rustydb_options INTERFACE -Wduplicated-cond -Wlogical-op)
else()
    target_compile_options(rustydb_options INTERFACE -Wthread-safety)
endif()
if(CMAKE_SYSTEM_PROCESSOR MATCHES "x86_64|AMD64")
    target_compile_options(rustydb_options INTERFACE -msse4.2)
else()
    target_compile_options(rustydb_options INTERFACE -march=armv8-a+crc)
endif()
if(RUSTYDB_WERROR)
    target_compile_options(rustydb_options INTERFACE -Werror)
endif()
if(RUSTYDB_SANITIZE)
    target_compile_options(rustydb_options INTERFACE -fsanitize=${RUSTYDB_SANITIZE} -fno-sanitize-recover=all)
    target_compile_options(rustydb_options INTERFACE -g1) # reports need lines only, and it builds faster
    target_link_options(rustydb_options INTERFACE -fsanitize=${RUSTYDB_SANITIZE})
endif()
if(RUSTYDB_SANITIZE STREQUAL "thread")
    add_library(tsan_close OBJECT tests/tsan/close.c)
    target_compile_definitions(tsan_close PRIVATE _GNU_SOURCE)
    target_link_libraries(rustydb_options INTERFACE tsan_close $<TARGET_OBJECTS:tsan_close>)
endif()
if(RUSTYDB_FUZZ) # what libFuzzer learns from: which code a text reaches
    if(NOT CMAKE_C_COMPILER_ID MATCHES Clang)
        message(FATAL_ERROR "RUSTYDB_FUZZ needs clang (cmake --preset fuzz)")
    endif()
    target_compile_options(rustydb_options INTERFACE -fsanitize=fuzzer-no-link)
    target_link_options(rustydb_options INTERFACE -fsanitize=fuzzer-no-link)
endif()
if(RUSTYDB_LTO AND CMAKE_C_COMPILER_ID STREQUAL "GNU")
    # Objects also hold machine code. Without it, each tool and test would compile most of the server again when it links.
    target_compile_options(rustydb_options INTERFACE -flto -ffat-lto-objects)
    target_link_options(rustydb_options INTERFACE
        $<IF:$<STREQUAL:$<TARGET_PROPERTY:NAME>,rusty-db-server>,-flto=auto,-fno-lto>)
    # The server's link compiles each such object a second time. That does not pay for code outside of queries and commits.
    foreach(folder backup cli cluster/membership cluster/recovery cluster/resync node/accounting node/auth node/background
            node/backup node/config node/integrity node/operate node/rest node/security node/views sql/catalog/objects
            sql/catalog/text sql/catalog/views sql/define sql/func/system sql/roles sql/session/maintenance storage/repair
            storage/snapshot storage/verify)
        file(GLOB_RECURSE sources ${CMAKE_SOURCE_DIR}/${folder}/*.c)
        set_source_files_properties(${sources} PROPERTIES COMPILE_OPTIONS -fno-lto)
    endforeach()
endif()
if(RUSTYDB_COVERAGE)
    target_compile_options(rustydb_options INTERFACE --coverage)
    target_link_options(rustydb_options INTERFACE --coverage)
endif()

include(cmake/layers.cmake)
include(cmake/third_party.cmake)
include(cmake/catalog_columns.cmake)
include(cmake/web_files.cmake)
include(cmake/install.cmake)

layer(base LINK PkgConfig::UV PkgConfig::SSL PkgConfig::XXHASH Threads::Threads m)
layer(proto LINK rustydb_base rustydb_messages)
layer(storage/page LINK rustydb_base)
layer(storage/buffer LINK rustydb_storage_page)
layer(storage/checkpoint LINK rustydb_storage_buffer)
layer(storage SUBFOLDERS value txn temp btree heap vacuum verify repair snapshot LINK rustydb_storage_checkpoint
      rustydb_proto PkgConfig::LZ4)
layer(cluster/log LINK rustydb_proto)
layer(cluster/transport LINK rustydb_proto PkgConfig::CRYPTO)
layer(cluster/membership LINK rustydb_cluster_log rustydb_cluster_transport)
layer(cluster/consensus LINK rustydb_cluster_membership rustydb_raft)
layer(cluster/apply LINK rustydb_cluster_consensus)
layer(cluster/control LINK rustydb_cluster_apply)
layer(cluster SUBFOLDERS health reads recovery resync roster LINK rustydb_cluster_control)
layer(sql/types LINK rustydb_storage PkgConfig::PCRE2)
layer(sql/regex LINK rustydb_sql_types)
layer(sql/func SUBFOLDERS aggregate array datetime json math scalar system text
      LINK rustydb_sql_regex PkgConfig::CRYPTO)
layer(sql/parse LINK rustydb_base rustydb_pg_query)
layer(sql/catalog SUBFOLDERS access cache conflicts objects partition rows text views
      LINK rustydb_sql_types rustydb_sql_func)
layer(sql/bind LINK rustydb_sql_parse rustydb_sql_catalog)
layer(sql/plan LINK rustydb_sql_bind)
layer(sql/exec LINK rustydb_sql_plan)
layer(sql SUBFOLDERS accounting session define foreign_key copy cursor settings roles plpgsql LINK rustydb_sql_exec PkgConfig::IDN)
layer(node SUBFOLDERS accounting auth background backup client config crash integrity metrics operate rest router rpc
      security services views LINK rustydb_sql rustydb_cluster PkgConfig::MHD PkgConfig::JANSSON
      PkgConfig::GNUTLS PkgConfig::SYSTEMD MAIN main.c)
layer(cli LINK rustydb_proto PkgConfig::LIBPQ PkgConfig::JANSSON MAIN
      cli_main.c cluster_main.c)
layer(cli/console LINK rustydb_cli PkgConfig::EDIT)
layer(backup LINK rustydb_node rustydb_cli MAIN backup_main.c export_main.c restore_main.c upgrade_main.c)

target_link_libraries(rustydb_node PRIVATE rustydb_web_files)

program(rusty-db-server node/main.c rustydb_node)
program(rusty-db-upgrade backup/upgrade_main.c rustydb_backup)
program(rusty-db-cli cli/cli_main.c rustydb_cli_console)
program(rusty-db-cluster cli/cluster_main.c rustydb_cli)
program(rusty-db-backup backup/backup_main.c rustydb_backup)
program(rusty-db-restore backup/restore_main.c rustydb_backup)
program(rusty-db-export backup/export_main.c rustydb_backup)
configure_file(cli/diag.sh ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/rusty-db-diag COPYONLY)

if(CMOCKA_FOUND)
    enable_testing()
    include(cmake/tests.cmake)
    add_subdirectory(tests)
endif()
