# For C. Turned off: a call on the descriptor -1 fails, which is handled; `read` returns at most the size that it was given; the
# C11 Annex K functions are not in glibc; and numbers that are out of range do not occur.
Checks: >
  bugprone-*, clang-analyzer-*, clang-diagnostic-*,
  -clang-analyzer-unix.StdCLibraryFunctions, -clang-analyzer-security.ArrayBound,
  -clang-analyzer-security.insecureAPI.*, -bugprone-unsafe-functions,
  -bugprone-unchecked-string-to-number-conversion, -bugprone-easily-swappable-parameters
WarningsAsErrors: '*'
