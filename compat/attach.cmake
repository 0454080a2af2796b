# Lets a user's program link the same targets as with the first release, although some of their content has moved to other
# libraries. Included for a subproject and by the installed package.
option(PICCOLO_COMPAT "piccolo::core, net_sim and sim also link what they had in earlier releases" ON)

# Whatever links `component` also links the other arguments, if their dependencies were found. Piccolo's own targets do not.
function(piccolo_attach component)
  foreach(name IN LISTS ARGN)
    if(NOT TARGET piccolo::${name} OR piccolo_${name}_missing)
      continue()
    endif()
    get_target_property(target piccolo::${component} ALIASED_TARGET)
    if(NOT target)
      set(target piccolo::${component})
    endif()
    set_property(TARGET ${target} APPEND PROPERTY INTERFACE_LINK_LIBRARIES
      "$<$<NOT:$<BOOL:$<TARGET_PROPERTY:PICCOLO_OWN_TARGET>>>:piccolo::${name}>")
  endforeach()
endfunction()

piccolo_attach(sim program_file)  # for `WorldDescription::runs_programs`
if(PICCOLO_COMPAT)
  piccolo_attach(core config node)
  piccolo_attach(net_sim compat)
  piccolo_attach(sim compat_sim)
  piccolo_attach(posix programs)
  if(NOT TARGET piccolo_sim)  # installed, so the store is built already
    piccolo_attach(sim node_world)
  endif()
endif()
