# Libraries that need more than a pkg-config line.

# libraft: linked statically; exactly this release, because others differ in who owns memory (ADR 0005).
find_library(RAFT_STATIC NAMES libraft.a REQUIRED)
add_library(rustydb_raft INTERFACE)
target_link_libraries(rustydb_raft INTERFACE ${RAFT_STATIC} PkgConfig::UV)
file(STRINGS /usr/include/raft.h raft_version_lines REGEX "define RAFT_VERSION_(MAJOR|MINOR|RELEASE) ")
string(REGEX MATCHALL "[0-9]+" raft_version "${raft_version_lines}")
list(JOIN raft_version "." raft_version)
if(NOT raft_version VERSION_EQUAL 0.22.1)
    message(FATAL_ERROR "libraft ${raft_version} does not fit: RustyDB needs exactly 0.22.1 (deploy/setup.sh installs it)")
endif()

# libpg_query exports 2,125 symbols (list_free, hash_search, protobuf_c_*, ...): one relocatable
# object with all but its own hidden, so that none of them can meet ours or another library's.
# sql/parse/pg_query_tree.c has the two functions that take the place of its packing.
find_library(PG_QUERY_STATIC NAMES libpg_query.a REQUIRED)
set(pg_query_object ${CMAKE_BINARY_DIR}/pg_query_hidden.o)
add_library(pg_query_wraps OBJECT ${CMAKE_SOURCE_DIR}/cmake/pg_query_key.c
    ${CMAKE_SOURCE_DIR}/cmake/pg_query_error.c)
add_custom_command(OUTPUT ${pg_query_object}
    COMMAND ${CMAKE_LINKER} -r --wrap=pthread_key_create --wrap=CopyErrorData
            --wrap=pg_query__parse_result__get_packed_size --wrap=pg_query__parse_result__pack
            $<TARGET_OBJECTS:pg_query_wraps>
            --whole-archive ${PG_QUERY_STATIC} -o ${pg_query_object}
    COMMAND ${CMAKE_OBJCOPY} --wildcard --keep-global-symbol=pg_query_* ${pg_query_object}
    DEPENDS ${PG_QUERY_STATIC} pg_query_wraps $<TARGET_OBJECTS:pg_query_wraps> COMMAND_EXPAND_LISTS VERBATIM)
add_custom_target(pg_query_hidden DEPENDS ${pg_query_object})
add_library(rustydb_pg_query INTERFACE)
add_dependencies(rustydb_pg_query pg_query_hidden)
target_link_libraries(rustydb_pg_query INTERFACE ${pg_query_object} PkgConfig::PROTOBUF_C
    PkgConfig::XXHASH)

# Generated message code (proto/*.proto) is not held to our warnings.
file(GLOB proto_files CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/proto/*.proto)
set(proto_sources)
foreach(proto IN LISTS proto_files)
    get_filename_component(stem ${proto} NAME_WE)
    set(out ${CMAKE_BINARY_DIR}/gen/proto/${stem}.pb-c)
    add_custom_command(OUTPUT ${out}.c ${out}.h
        COMMAND ${CMAKE_COMMAND} -E make_directory ${CMAKE_BINARY_DIR}/gen/proto
        COMMAND ${PROTOC_C} --proto_path=${CMAKE_SOURCE_DIR} --c_out=${CMAKE_BINARY_DIR}/gen ${proto}
        DEPENDS ${proto} VERBATIM)
    list(APPEND proto_sources ${out}.c)
endforeach()
if(proto_sources)
    add_library(rustydb_messages STATIC ${proto_sources})
    target_include_directories(rustydb_messages PUBLIC ${CMAKE_BINARY_DIR}/gen)
    target_link_libraries(rustydb_messages PUBLIC PkgConfig::PROTOBUF_C)
else()
    add_library(rustydb_messages INTERFACE)
endif()
