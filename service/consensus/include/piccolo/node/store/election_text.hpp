#pragma once

// Shows the elections of a store in the log of a simulation.

#include <string>
#include <string_view>

namespace piccolo::store {

// "RequestVote term 7 last index 12", for the messages of elections among the frames that a member
// writes to another. Empty for all others, which are too many to read, and for encrypted bytes.
std::string election_text(std::string_view frames);

}  // namespace piccolo::store
