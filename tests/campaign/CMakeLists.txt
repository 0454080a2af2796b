piccolo_test(campaign_tests
  SOURCES
    check_test.cpp
    child.cpp
    controls_test.cpp
    crash_report_test.cpp
    early_end_test.cpp
    hang_test.cpp
    ledger_test.cpp
    messages_test.cpp
    mischief.cpp
    summary.cpp
    workers_test.cpp
  LIBRARIES piccolo::echo_world fmt::fmt
  COST 30)

add_executable(address_world address_world.cpp)
target_link_libraries(address_world PRIVATE piccolo_options piccolo::sim)
if(CMAKE_CROSSCOMPILING)
  piccolo_left_out("campaign:a node that depends on addresses" "qemu gives each process the same addresses")
else()
  piccolo_command_test("campaign:a new process finds a node that depends on addresses"
    COMMAND address_world sim --seeds 1..3
    EXIT_CODE 4 OUTPUT "runs differently in a newly started process")
endif()

# Each command must report a crash. Arguments: the name of the test, the exit code, the output, and the words of the command.
function(crash_is_told name exit_code output)
  piccolo_command_test("campaign:${name} reports a crash" COMMAND crashing_world ${ARGN}
    EXIT_CODE ${exit_code} OUTPUT "${output}")
endfunction()
add_executable(crashing_world crashing_world.cpp mischief.cpp)
piccolo_in_pieces(crashing_world)
target_link_libraries(crashing_world PRIVATE piccolo_options piccolo::sim)
set(crash "seed 3 failed `crash` at 0[.]00[^:]*: .*process n on host h at .*last log lines:.*process started")
crash_is_told("a campaign" 1 ${crash} sim --seeds 1..5 --shard none)
crash_is_told("sim --seed" 1 ${crash} sim --seed 3)
crash_is_told("replay" 1 ${crash} replay 3)
crash_is_told("shrink" 0 "# `crash` fails at .*invariant = \"crash\"" shrink 3)
crash_is_told("when" 0 "seed 3 failed `crash` at 0[.]00" when 3 --continuations 5 --points 3)
crash_is_told("--out" 1 "repro: .*output: .*stop just before it"
  sim --seeds 1..5 --shard none --out ${CMAKE_CURRENT_BINARY_DIR}/out)
file(CONFIGURE OUTPUT known.toml CONTENT "known = ['^crash: ']\n")
crash_is_told("`known`" 0 "2 of 6 seeds ended at a known failure.*only known failures, in 2 of 6 seeds"
  sim --seeds 1..6 --shard none --scenario ${CMAKE_CURRENT_BINARY_DIR}/known.toml)
