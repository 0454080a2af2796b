piccolo_test(sim_tests
  SOURCES
    ../unit/death.cpp
    aimed_faults_test.cpp
    always_test.cpp
    broken_discovery.cpp
    broken_nodes.cpp
    broken_nodes_test.cpp
    broken_timing.cpp
    campaign_test.cpp
    clients_test.cpp
    core_test.cpp
    decision_test.cpp
    default_faults_test.cpp
    echo_time_test.cpp
    eventually_test.cpp
    fault_lines_test.cpp
    fault_moments_test.cpp
    fault_plan_test.cpp
    fault_text_test.cpp
    history_script.cpp
    history_test.cpp
    invariants_test.cpp
    lateness_test.cpp
    leaks_test.cpp
    linearizability_docs_test.cpp
    linearizability_properties_test.cpp
    linearizability_steps_test.cpp
    linearizability_test.cpp
    mistakes_test.cpp
    network_shape_test.cpp
    node_bounds_test.cpp
    parameters_test.cpp
    probes_test.cpp
    properties_test.cpp
    recording_test.cpp
    reseed_test.cpp
    set_up_test.cpp
    shard_test.cpp
    signature_test.cpp
    simulation_test.cpp
    sizes_test.cpp
    task_report_test.cpp
    themes_test.cpp
    transactions_test.cpp
  LIBRARIES piccolo::echo_world piccolo::program_file fmt::fmt
  COST 40)
if(uses_libcxx)  # these cases also check what their properties have covered
  set_source_files_properties(linearizability_properties_test.cpp PROPERTIES HEADER_FILE_ONLY ON)
  piccolo_left_out("sim:properties of linearizability" "the packages of rapidcheck need libstdc++")
endif()
# For the observers, and the internal function that computes how long a link takes for a message.
target_include_directories(sim_tests PRIVATE ${PROJECT_SOURCE_DIR}/nodes/echo/world/src)
target_compile_definitions(sim_tests PRIVATE PICCOLO_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

piccolo_command_test("sim:the default campaign passes 10,000 seeds" COMMAND piccolo sim --seeds 1..10000 --shard none
  EXIT_CODE 0 OUTPUT "all 10,000 seeds passed")
set_tests_properties("sim:the default campaign passes 10,000 seeds" PROPERTIES TIMEOUT 1200 COST 50)
