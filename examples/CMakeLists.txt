if(PICCOLO_SANITIZE)  # optimising them takes longer than their tests
  add_compile_options(-O0)
endif()

add_subdirectory(bank)
add_subdirectory(leases)
add_subdirectory(counter)
add_subdirectory(forgetful)
add_subdirectory(gateway)
add_subdirectory(hello)
add_subdirectory(journal)
add_subdirectory(tickets)
add_subdirectory(zoo)
# Programs with a sanitizer do not run in a simulation.
if(TARGET piccolo_posix AND NOT PICCOLO_SANITIZE)
  add_subdirectory(asio)
  add_subdirectory(raft)
  find_package(GTest)
  add_subdirectory(registry)
  add_subdirectory(threads)
endif()

# The worlds spend their time in the simulator. The programs under test keep their options, on which their repro files depend.
# `leases` keeps them too, so that the replication library's coroutines are tested with full optimisation.
foreach(target IN ITEMS bank bank_pay bank_world counter gateway gateway_web gateway_world hello journal journal_world leases_follow leases_subscriber leases_world tickets piccolo_zoo zoo asio raft
    registry_world)
  if(TARGET ${target} AND NOT PICCOLO_SANITIZE)
    piccolo_optimise_less(${target} RELEASE -Og)
  endif()
endforeach()

# About a third of the time to compile one of these goes into the standard headers. The gateway must include the Asio bridge first.
foreach(target IN ITEMS bank bank_pay bank_world counter hello journal journal_world leases leases_follow leases_subscriber leases_world
    tickets zoo asio raft registry_world)
  if(TARGET ${target} AND PICCOLO_SANITIZE)
    piccolo_reuse_headers(${target} UNOPTIMISED)
  elseif(TARGET ${target})
    piccolo_reuse_headers(${target})
  endif()
endforeach()

# These are only command lines.
target_compile_options(gateway_node PRIVATE -O0)
piccolo_do_not_optimise(journal_node)

# The target `examples` builds them all.
add_custom_target(examples)
get_directory_property(directories SUBDIRECTORIES)
foreach(directory IN LISTS directories)
  get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  if(targets)
    add_dependencies(examples ${targets})
  endif()
endforeach()
