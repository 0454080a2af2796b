#pragma once

// A client that removes members of the store and adds them again, lets others lead, makes backups,
// and restarts and replaces nodes, while everything else fails. At the end, all healthy nodes are
// voters.

#include "store/admin/console.hpp"
#include "store/workload/workload.hpp"

namespace piccolo::sim {

struct StoreAdministration {
  // Whether an address always leads to its machine, and `StoreReplicas` knows the members. Only
  // then does it replace nodes, and remove those that stay down.
  bool knows_machines = false;
  // Not null: it changes no members during the faults, and inspects the store after them.
  StoreWorkload* inspects_with = nullptr;
};

// Adds the client, and the condition `all nodes are members`. Call this after all nodes were added.
void add_store_administrator(AdministeredStore store, StoreAdministration administration);

}  // namespace piccolo::sim
