#pragma once

// A job queue in two versions. A job goes back into the queue if its worker does not finish it in
// time. Version 2 gives up on a job after three attempts, and lets clients cancel waiting jobs.

#include <chrono>
#include <concepts>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "piccolo/replication/world.hpp"
#include "planted.hpp"

namespace jobs {

using piccolo::replication::Context;

// Adds a job, and replies with its id.
struct Submit {
  static constexpr std::string_view name = "Submit";
  using Reply = std::uint64_t;
  std::string payload;
  auto fields() { return std::tie(payload); }
};

// Takes the next job for a limited time. The reply is its id, or 0 if no job is waiting.
struct Claim {
  static constexpr std::string_view name = "Claim";
  using Reply = std::uint64_t;
  std::uint64_t milliseconds = 0;
  auto fields() { return std::tie(milliseconds); }
};

// Completes a job, and replies whether it was running.
struct Finish {
  static constexpr std::string_view name = "Finish";
  using Reply = bool;
  std::uint64_t id = 0;
  auto fields() { return std::tie(id); }
};

// Drops a job, and replies whether it was waiting.
struct Cancel {
  static constexpr std::string_view name = "Cancel";
  static constexpr int since = 2;
  using Reply = bool;
  std::uint64_t id = 0;
  auto fields() { return std::tie(id); }
};

// Asks for the payload of a job, which is empty if the job is gone.
struct Payload {
  static constexpr std::string_view name = "Payload";
  using Reply = std::string;
  std::uint64_t id = 0;
  auto fields() { return std::tie(id); }
};

struct Job {
  std::uint64_t id = 0, attempts = 0;
  std::string payload;
  std::optional<piccolo::WallTime> deadline;  // Only a running job has a deadline.
  auto fields() { return std::tie(id, attempts, payload, deadline); }
  bool operator==(const Job&) const = default;
};

struct JobsV1 {
  static constexpr std::string_view name = "Jobs";
  using Commands = std::tuple<Submit, Claim, Finish>;
  using Queries = std::tuple<Payload>;

  std::map<std::uint64_t, Job> jobs;
  std::deque<std::uint64_t> waiting;
  std::uint64_t last_id = 0, finished = 0;
  auto fields() { return std::tie(jobs, waiting, last_id, finished); }
  bool operator==(const JobsV1&) const = default;

  std::uint64_t apply(const Submit& submit) {
    ++last_id;
    jobs[last_id] = Job{last_id, 0, submit.payload, std::nullopt};
    waiting.push_back(last_id);
    return last_id;
  }

  std::uint64_t apply(const Claim& claim, const Context& context) {
    for (Job* job : overdue(context.time)) {
      job->deadline.reset();
      waiting.push_back(job->id);
    }
    if (waiting.empty()) return 0;
    Job& job = jobs.at(waiting.front());
    waiting.pop_front();
    ++job.attempts;
    job.deadline = context.time + std::chrono::milliseconds(claim.milliseconds);
    return job.id;
  }

  bool apply(const Finish& finish) {
    const auto entry = jobs.find(finish.id);
    if (entry == jobs.end()) return false;
    if (!entry->second.deadline && !is_planted("late-finish-poisons-queue")) return false;
    jobs.erase(entry);
    ++finished;
    return true;
  }

  std::string query(const Payload& payload) const {
    return jobs.contains(payload.id) ? jobs.at(payload.id).payload : "";
  }

  std::vector<Job*> overdue(piccolo::WallTime now) {
    std::vector<Job*> found;
    for (auto& [id, job] : jobs)
      if (job.deadline && *job.deadline <= now) found.push_back(&job);
    if (!is_planted("requeue-in-address-order")) return found;
    const std::set<Job*> unique(found.begin(), found.end());
    return {unique.begin(), unique.end()};
  }
};

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): it replaces the old functions
struct JobsV2 : JobsV1 {
  static constexpr int version = 2;
  static constexpr std::uint64_t max_attempts = 3;
  using Commands = std::tuple<Submit, Claim, Finish, Cancel>;

  std::uint64_t dropped = 0;
  auto fields() {
    if (is_planted("new-field-in-the-middle"))
      return std::tie(jobs, waiting, dropped, last_id, finished);
    return std::tie(jobs, waiting, last_id, finished, dropped);
  }
  bool operator==(const JobsV2&) const = default;

  std::uint64_t apply(const Submit& submit) { return JobsV1::apply(submit); }
  bool apply(const Finish& finish) { return JobsV1::apply(finish); }

  std::uint64_t apply(const Claim& claim, const Context& context) {
    if (context.version >= 2 || is_planted("attempt-limit-ignores-version")) {
      for (const Job* job : overdue(context.time)) {
        const std::uint64_t id = job->id;
        if (job->attempts >= max_attempts) dropped += jobs.erase(id);
      }
    }
    return JobsV1::apply(claim, context);
  }

  bool apply(const Cancel& cancel) {
    if (std::erase(waiting, cancel.id) == 0) return false;
    dropped += jobs.erase(cancel.id);
    return true;
  }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

// Picks the id of an existing job most of the time, and otherwise one that may be gone or unused.
inline std::uint64_t some_id(piccolo::Draws& draws, const JobsV1& state) {
  if (state.jobs.empty() || draws.chance(1, 4)) return draws.below(state.last_id + 2);
  std::vector<std::uint64_t> ids;
  ids.reserve(state.jobs.size());
  for (const auto& [id, job] : state.jobs) ids.push_back(id);
  return ids[draws.below(ids.size())];
}

template <class M>
piccolo::replication::Request<M> workload(piccolo::Draws& draws, const M& state) {
  if constexpr (std::same_as<M, JobsV2>) {
    if (draws.chance(1, 12)) return Cancel{some_id(draws, state)};
  }
  if (draws.chance(1, 5)) return Payload{some_id(draws, state)};
  if (draws.chance(1, 4)) return Submit{"task " + std::to_string(draws.below(1000))};
  if (draws.chance(2, 5)) return Finish{some_id(draws, state)};
  return Claim{100 + draws.below(900)};
}

inline std::string invariant(const JobsV2& state) {
  if (state.jobs.size() + state.finished + state.dropped != state.last_id)
    return "the jobs do not add up to the number that was submitted";
  const std::multiset<std::uint64_t> waiting(state.waiting.begin(), state.waiting.end());
  for (const auto& [id, job] : state.jobs)
    if (waiting.count(id) != (job.deadline ? 0U : 1U))
      return "a job must be either running or in the queue once";
  return {};
}

}  // namespace jobs
