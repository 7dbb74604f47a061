# Compiles the web console into the server: node/rest/web/ and Chart.js become the table of
# node/rest/web_files.h. This file is also the script that writes that table during the build.
if(CMAKE_SCRIPT_MODE_FILE)
    set(arrays "")
    set(rows "")
    foreach(path IN LISTS FILES)
        cmake_path(GET path FILENAME name)
        string(MAKE_C_IDENTIFIER "file_${name}" array)
        file(READ ${path} hex HEX)
        string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
        string(APPEND arrays "static const unsigned char ${array}[] = {${bytes}};\n")
        string(APPEND rows "    {\"${name}\", ${array}, sizeof(${array})},\n")
    endforeach()
    file(WRITE ${OUTPUT} "/* Made by cmake/web_files.cmake. */\n#include \"node/rest/web_files.h\"\n"
         "${arrays}const struct web_file web_files[] = {\n${rows}    {0}};\n")
    return()
endif()

find_file(CHART_JS chart.min.js PATHS /usr/share/javascript/chart.js REQUIRED NO_DEFAULT_PATH
          DOC "Chart.js 3, of Debian's libjs-chart.js")
file(GLOB web_files CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/node/rest/web/*)
list(FILTER web_files INCLUDE REGEX "\\.(html|css|js|svg)$")
list(APPEND web_files ${CHART_JS})
set(web_table ${CMAKE_BINARY_DIR}/gen/node/rest/web_files.c)
add_custom_command(OUTPUT ${web_table} DEPENDS ${web_files} ${CMAKE_CURRENT_LIST_FILE} VERBATIM
    COMMAND ${CMAKE_COMMAND} "-DFILES=${web_files}" -DOUTPUT=${web_table} -P ${CMAKE_CURRENT_LIST_FILE})
add_library(rustydb_web_files STATIC ${web_table})
target_link_libraries(rustydb_web_files PRIVATE rustydb_options)
