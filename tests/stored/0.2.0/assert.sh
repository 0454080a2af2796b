#!/bin/sh
# TYPE HIT MUST_HIT CONDITION: one assertion in the format of Antithesis' SDKs.
printf '{"antithesis_assert":{"assert_type":"%s","hit":%s,"must_hit":%s,"condition":%s,"message":"m","id":"m"}}\n' "$@" >> "$ANTITHESIS_SDK_LOCAL_OUTPUT"
