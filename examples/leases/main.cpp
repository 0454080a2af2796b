#include "notify.hpp"
#include "registry.hpp"

int main(int argc, char** argv) {
  return piccolo::replication::run_main<Registry>(argc, argv, &notify);
}
