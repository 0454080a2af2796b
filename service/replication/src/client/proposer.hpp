#pragma once

// Sends a client's commands within its session, and settles those whose outcome is unknown. If the
// session is gone, a command may only be sent in a new one if no earlier attempt can have been
// executed.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/router.hpp"
#include "client_session.hpp"
#include "piccolo/core/semaphore.hpp"

namespace piccolo::replication::detail {

struct ProposalState {
  Propose request;
  bool can_be_settled = false;        // it outlives its `submit`
  std::shared_ptr<const void> owner;  // the client's `identity_`
  std::optional<OpenCommand> open;    // from the first attempt until the outcome is known
  bool is_being_submitted = false;
  bool is_being_settled = false;
  std::optional<Result<std::string>> outcome;  // final
};

class Proposer {
 public:
  Proposer(Env& env, std::string_view application, Router& router)
      : env_(env), application_(application), router_(router) {}

  // See `Client`.
  Task<Result<std::string>> submit(std::shared_ptr<ProposalState> proposal, Duration timeout);
  Task<Result<std::string>> settle(std::shared_ptr<ProposalState> proposal, Duration timeout);
  Task<Result<void>> close_session(Duration timeout);

  // The next command releases the replies so far. Until it is canceled, this task does so for large
  // ones if no command follows, and closes retired sessions.
  Task<void> keep_releasing();
  Task<void> release_large_replies(Duration timeout);

 private:
  class Submission;

  void adopt(ProposalState& proposal);
  bool has_session() const noexcept {
    return session_ && !session_->is_retired && session_->era == router_.era();
  }
  Task<Result<void>> open_session(TimePoint end);
  void close(ProposalState& proposal, std::size_t reply_bytes);
  Task<Result<void>> tell(std::shared_ptr<ClientSession> session, std::string_view body,
                          Duration timeout);

  Env& env_;
  const std::string application_;
  Router& router_;
  // Unlike the address of this object, it is not used again while a proposal exists.
  const std::shared_ptr<const void> identity_ = std::make_shared<char>();
  std::shared_ptr<ClientSession> session_;  // for new commands
  Mutex opening_;
  std::vector<std::shared_ptr<ClientSession>> unreleased_;
  Changes has_unreleased_;
};

}  // namespace piccolo::replication::detail
