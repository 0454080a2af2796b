#pragma once

// The standard input, output and error of a program. Each line that it writes is a line of the log.

#include <functional>
#include <string>
#include <string_view>

#include "files/file.hpp"
#include "piccolo/core/env.hpp"

namespace piccolo::posix {

class Console final : public File {
 public:
  using LineReader = std::function<void(std::string_view)>;
  // `reader` may be empty. `line_buffered`: as in `Executable`.
  Console(Env& env, const LineReader& reader, bool line_buffered) noexcept
      : File(O_RDWR), env_(env), reader_(reader), line_buffered_(line_buffered) {}
  ~Console() override;

  std::int64_t read(std::span<std::byte>) override { return 0; }  // the end of the input
  std::int64_t write(std::span<const std::byte> data) override;
  std::int64_t status(struct stat& into) const override;

 private:
  void end_line();
  void report(std::string_view line);

  Env& env_;
  const LineReader& reader_;
  const bool line_buffered_;
  std::string line_;  // without its end
};

}  // namespace piccolo::posix
