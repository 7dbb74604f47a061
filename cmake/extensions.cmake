# Writes gen/sql/extensions/folders.def: EXTENSION(name) for each folder of sql/extensions, and lists
# the folders in extension_folders. No source file has to name an extension.
file(GLOB extension_folders CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR}/sql/extensions
     ${CMAKE_SOURCE_DIR}/sql/extensions/*/definition.c)
list(TRANSFORM extension_folders REPLACE "/definition.c$" "")
list(TRANSFORM extension_folders REPLACE "(.+)" "EXTENSION(\\1)\n" OUTPUT_VARIABLE extension_rows)
string(JOIN "" extension_rows ${extension_rows})
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/gen/sql/extensions/folders.def
     CONTENT "/* Made by cmake/extensions.cmake. */\n${extension_rows}")
