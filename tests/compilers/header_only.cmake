# For a toolchain that cannot link the installed fmt, spdlog and toml++, because they are for another standard library.
find_path(PICCOLO_HEADER_ONLY fmt/format.h REQUIRED)
foreach(target IN ITEMS fmt::fmt spdlog::spdlog tomlplusplus::tomlplusplus)
  add_library(${target} INTERFACE IMPORTED)
  target_include_directories(${target} INTERFACE ${PICCOLO_HEADER_ONLY})
  target_compile_definitions(${target} INTERFACE FMT_HEADER_ONLY)
endforeach()
target_compile_definitions(spdlog::spdlog INTERFACE SPDLOG_FMT_EXTERNAL)
