#pragma once

// Turns a plain struct into a durable, replicated service. It includes all of
// <piccolo/piccolo.hpp>. Link piccolo::replication.
//
// * What your struct needs: `replication::StateMachine` and `replication::Context`.
// * Timers, watches and work on the leader: `replication::Timers`, `replication::Watch` and
//   `replication::Leader`.
// * A complete program with a command line: `replication::run_main`.
// * A member within your own program: `replication::Member` and `replication::MemberOptions`.
// * Commands, queries and administration: `replication::Client` and `replication::Error`.
// * A client for ordinary threads: `replication::BlockingClient`.
//
// The simulation test is in <piccolo/replication/world.hpp>, and needs piccolo::replication_world.
//
// This is a main header, so it may gain names in later releases.

#include "piccolo/piccolo.hpp"
#include "piccolo/replication/blocking_client.hpp"
#include "piccolo/replication/client.hpp"
#include "piccolo/replication/leader.hpp"
#include "piccolo/replication/member.hpp"
#include "piccolo/replication/run_main.hpp"
#include "piccolo/replication/state_machine.hpp"
