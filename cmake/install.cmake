# cmake --install: the prefix becomes the folder of one release, as the packages have it in /opt/rustydb/VERSION.
# deploy/package.sh has the list of files. It writes them into a staging folder, so that CMake honours DESTDIR,
# writes install_manifest.txt, and leaves other files below the prefix alone.

# The default follows the version when a build folder is used for the next release.
set(release_file ${CMAKE_SOURCE_DIR}/base/this_release.c)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${release_file})
file(READ ${release_file} release_text)
if(NOT release_text MATCHES "\\.version = RELEASE_NUMBER\\(([0-9]+), ([0-9]+), ([0-9]+)\\)")
    message(FATAL_ERROR "${release_file} names no version")
endif()
set(default_prefix /opt/rustydb/${CMAKE_MATCH_1}.${CMAKE_MATCH_2}.${CMAKE_MATCH_3})
if(CMAKE_INSTALL_PREFIX_INITIALIZED_TO_DEFAULT OR CMAKE_INSTALL_PREFIX STREQUAL "${RUSTYDB_DEFAULT_PREFIX}")
    set_property(CACHE CMAKE_INSTALL_PREFIX PROPERTY VALUE ${default_prefix})
endif()
set(RUSTYDB_DEFAULT_PREFIX ${default_prefix} CACHE INTERNAL "")

set(install_stage ${CMAKE_BINARY_DIR}/install-stage)
install(CODE "
    file(REMOVE_RECURSE [[${install_stage}]])
    execute_process(COMMAND [[${CMAKE_SOURCE_DIR}/deploy/package.sh]] folder [[${CMAKE_RUNTIME_OUTPUT_DIRECTORY}]] [[${install_stage}]]
                    OUTPUT_QUIET COMMAND_ERROR_IS_FATAL ANY)")
install(DIRECTORY ${install_stage}/rustydb/ DESTINATION . USE_SOURCE_PERMISSIONS MESSAGE_NEVER)
install(CODE "
    file(REMOVE_RECURSE [[${install_stage}]])
    message(STATUS \"Installed RustyDB in \$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}\")")
