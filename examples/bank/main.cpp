// The real program. It runs a member, calls the bank and administers the group: see `bank --help`.

#include "bank.hpp"

int main(int argc, char** argv) { return piccolo::replication::run_main<Bank>(argc, argv); }
