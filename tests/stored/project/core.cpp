#include "piccolo/core/node/config.hpp"
#include "piccolo/core/toml.hpp"

int main() {
  const char* const text = "[limits]\nmessages = 3";
  const bool works =
      piccolo::parse_toml(text) && piccolo::parse_config(text, "text").limits.messages == 3;
  return works ? 0 : 1;
}
