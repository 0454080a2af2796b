#pragma once

// How a later file, or a service that `extends` another, changes what is there.

#include "value.hpp"

namespace piccolo::compose {

// Gives the keys of a service that have two forms their long one, so that they can be merged:
// `environment`, `depends_on` and `networks` become mappings, `env_file` and `tmpfs` lists.
void normalise_service(Value& service);

// For two documents or two services. Mappings are merged and lists appended, except for commands.
// The result keeps `!reset`, so that it can be merged onto yet another value.
void merge(Value& base, Value over);
// Removes the values with `!reset`, and all tags.
void apply_tags(Value& value);

}  // namespace piccolo::compose
