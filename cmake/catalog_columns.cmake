# Writes gen/sql/catalog/columns.h: a constant for each column of sql/catalog/builtin.def, such as
# COL_PG_TYPE_TYPNAME, whose value is the column's number from 0.
set(builtin_def ${CMAKE_SOURCE_DIR}/sql/catalog/builtin.def)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${builtin_def})
file(READ ${builtin_def} builtin_text)
string(REGEX MATCHALL "\nBUILTIN\\([^)]*\\)" builtin_rows "${builtin_text}")
set(enums)
foreach(row IN LISTS builtin_rows)
    string(REGEX REPLACE "\"[ \n]+\"" "" row "${row}") # joins the pieces of the list of columns
    if(NOT row MATCHES "\"([a-z_0-9]+)\",[^\"]*\"([^\"]+)\"")
        message(FATAL_ERROR "builtin.def: cannot read the row${row}")
    endif()
    set(columns "${CMAKE_MATCH_2}")
    set(relation "${CMAKE_MATCH_1}")
    string(REGEX REPLACE "([a-z_0-9]+) [^,]+(, *)?" "    COL_${relation}_\\1,\n" columns "${columns}")
    string(TOUPPER "${columns}" columns)
    string(APPEND enums "enum {\n${columns}};\n")
endforeach()
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/gen/sql/catalog/columns.h
     CONTENT "/* Made from sql/catalog/builtin.def by cmake/catalog_columns.cmake. */\n#pragma once\n${enums}")
