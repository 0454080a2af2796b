#pragma once

// Tells which request of the measured pass each request of a running pass is. A fault ends a case
// early, or adds retries and handshakes, so the requests cannot just be counted. This aligns the
// two sequences, as a diff does, with the Viterbi algorithm: it keeps the cheapest few explanations
// of the requests so far, and later requests decide between them.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "request_marks.hpp"

namespace piccolo::programs {

class PassFollower {
 public:
  using Index = std::optional<std::uint32_t>;  // in `SuiteSweep::requests`

  // What the suite has done after faults. It has given up if it went on without repeating the
  // request, and has left out the rest of its case or a part of it.
  struct Reactions {
    std::uint32_t faults = 0;
    std::uint32_t given_up = 0;
  };

  struct Outcome {
    // For each fault, the request that it has hit. There is none if the measured pass lacks that
    // request, or if the best explanations disagree.
    std::vector<Index> hits;
    Index last;                 // the last request that the pass has reached
    std::uint32_t matched = 0;  // so many of its requests were found
    Reactions reactions = {};   // with those of the earlier passes
  };

  // It uses the ordered requests and the parts of `sweep`, which must outlive it. `earlier` are the
  // reactions in earlier passes. They only improve the guesses, and never decide an outcome.
  PassFollower(const SuiteSweep& sweep, Reactions earlier);

  // Returns the best guess so far; nothing for a request that the measured pass lacks.
  Index follow(const RequestMarks& marks);
  // The same for a request that follows the latest fault on its connection, before the caller has
  // read anything. The caller cannot have noticed that fault yet.
  Index follow_rest_of_pipeline(const RequestMarks& marks);
  // The guess for the latest request that does not expect the suite to retry.
  Index plain_guess() const { return paths_.front().latest; }
  // A fault hits the latest request.
  void add_fault();
  Outcome outcome() const;

 private:
  struct Path {
    std::uint32_t next = 0;  // the request that would come now
    int cost = 0;
    Index latest = {};
    std::uint32_t skipped = 0;  // a bit for each of the requests before `next`, the nearest first
    std::uint32_t disturbed_until = 0;  // the end of the part of its last fault
    bool is_at_fault = false;           // it has found no request since then
    std::uint32_t matched = 0;
    std::shared_ptr<const std::vector<Index>> hits = std::make_shared<std::vector<Index>>();
    std::uint32_t given_up = 0;  // as in `Reactions`

    bool is_disturbed() const noexcept { return is_at_fault || next < disturbed_until; }
  };

  int cost_of_difference(const RequestMarks& marks, std::uint32_t request) const;
  int cost_of_extra(const Path& path, const RequestMarks& marks) const;
  int cost_of_jump(const Path& path, std::uint32_t to) const;
  std::vector<std::uint32_t> candidates(const Path& path, const RequestMarks& marks) const;
  void extend(const Path& path, const RequestMarks& marks, std::vector<Path>& to) const;
  void extend_backwards(const Path& path, const RequestMarks& marks, std::vector<Path>& to) const;
  Reactions reactions_on(const Path& path) const;
  Index best_guess() const;
  bool is_first_hit_clear() const;
  void disturb_paths();
  static void keep_agreed_hits(Path& path, const Path& other);

  const SuiteSweep* sweep_;
  std::map<std::uint64_t, std::vector<std::uint32_t>> places_;  // of each kind, shape and text
  std::vector<Path> paths_{Path()};                             // the cheapest first
  Reactions earlier_;
  RequestMarks latest_;
  std::uint64_t hit_text_ = 0;
  bool awaits_retry_ = false;  // `hit_text_` has not come again since its fault
  std::uint32_t requests_ = 0;
};

}  // namespace piccolo::programs
