# gold links the many unit tests in half the time.
include(CheckLinkerFlag)
check_linker_flag(C -fuse-ld=gold RUSTYDB_HAS_GOLD)

# unit_test(FOLDER libs...): every tests/unit/FOLDER/*_test.c is one cmocka program.
# Files there without _test in their name are shared helpers of that folder's tests.
# The target unit_LAYER builds those of one layer: base, storage, cluster, ..
function(unit_tests folder)
    string(REPLACE "/" "_" prefix ${folder})
    string(REGEX REPLACE "/.*" "" layer ${folder})
    if(NOT TARGET unit_${layer})
        add_custom_target(unit_${layer})
    endif()
    file(GLOB tests CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/unit/${folder}/*_test.c)
    file(GLOB helpers CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/unit/${folder}/*.c)
    list(FILTER helpers EXCLUDE REGEX "_test\\.c$")
    foreach(test IN LISTS tests)
        get_filename_component(stem ${test} NAME_WE)
        set(name unit_${prefix}_${stem})
        add_executable(${name} ${test} ${helpers})
        add_dependencies(unit_${layer} ${name})
        target_link_libraries(${name} PRIVATE rustydb_options ${ARGN} PkgConfig::CMOCKA)
        target_link_options(${name} PRIVATE $<$<BOOL:${RUSTYDB_HAS_GOLD}>:-fuse-ld=gold>)
        set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
        add_test(NAME ${name} COMMAND ${name} WORKING_DIRECTORY ${CMAKE_BINARY_DIR})
        set_tests_properties(${name} PROPERTIES TIMEOUT 120)
    endforeach()
endfunction()

# harness(NAME FOLDER libs...): a longer test program built of all of a folder's .c files.
function(harness name folder)
    file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/${folder}/*.c)
    if(sources)
        add_executable(${name} ${sources})
        target_link_libraries(${name} PRIVATE rustydb_options ${ARGN})
        set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
    endif()
endfunction()

# fuzz_programs(NAME REPLAY file [ENTRY file] LINK libs... [SOURCES files]): tests/fuzz/NAME.c with
# a replay. With RUSTYDB_FUZZ also NAME_libfuzzer, which goes on for ever.
function(fuzz_programs name)
    cmake_parse_arguments(ARG "" "REPLAY;ENTRY" "LINK;SOURCES" ${ARGN})
    add_executable(${name} fuzz/${name}.c ${ARG_REPLAY} ${ARG_SOURCES})
    target_link_libraries(${name} PRIVATE rustydb_options ${ARG_LINK})
    target_link_options(${name} PRIVATE $<$<BOOL:${RUSTYDB_HAS_GOLD}>:-fuse-ld=gold>)
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
    if(RUSTYDB_FUZZ)
        add_executable(${name}_libfuzzer fuzz/${name}.c ${ARG_ENTRY} ${ARG_SOURCES})
        target_compile_options(${name}_libfuzzer PRIVATE -fsanitize=fuzzer)
        target_link_options(${name}_libfuzzer PRIVATE -fsanitize=fuzzer)
        target_link_libraries(${name}_libfuzzer PRIVATE rustydb_options ${ARG_LINK})
        set_target_properties(${name}_libfuzzer PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
    endif()
endfunction()

# fuzz_target(NAME LINK libs... [SOURCES files]): run over the SQL texts of the tests and lines made
# of them.
function(fuzz_target name)
    fuzz_programs(${name} REPLAY fuzz/replay.c ${ARGN})
    file(GLOB texts CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/sql/cases/*.sql)
    add_test(NAME ${name} COMMAND ${name} 20 ${texts} ${CMAKE_SOURCE_DIR}/tests/unit/sql/bind/bind_cases.sql)
    set_tests_properties(${name} PROPERTIES TIMEOUT 300)
endfunction()

# fuzz_decoder(NAME LINK libs... [SOURCES files]): a target of tests/fuzz/decoder.h, run over its
# own seeds and mutants of them.
function(fuzz_decoder name)
    fuzz_programs(${name} REPLAY fuzz/decoder_replay.c ENTRY fuzz/decoder_entry.c ${ARGN})
    add_test(NAME ${name} COMMAND ${name} 5000)
    set_tests_properties(${name} PROPERTIES TIMEOUT 300)
endfunction()

# test_release(VERSION name main.c ...): programs with tests/releases/VERSION.c in the place of
# base/this_release.c, in build/releases/VERSION/bin. The target `releases` builds them all.
function(test_release version)
    if(NOT TARGET releases)
        add_custom_target(releases)
    endif()
    while(ARGN)
        list(POP_FRONT ARGN name main)
        add_executable(${name}-${version} ${CMAKE_SOURCE_DIR}/${main} ${CMAKE_SOURCE_DIR}/tests/releases/${version}.c)
        target_link_libraries(${name}-${version} PRIVATE rustydb_backup)
        set_target_properties(${name}-${version} PROPERTIES OUTPUT_NAME ${name}
            RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/releases/${version}/bin)
        add_dependencies(releases ${name}-${version})
    endwhile()
endfunction()
