#pragma once

// The data of the store after each entry of its log, as the manual describes it. The reference
// shares no code with the store.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "piccolo/core/time.hpp"
#include "piccolo/node/raft/entry.hpp"

namespace piccolo::sim {

// A valid command. Its name and options are in upper case.
using CommandWords = std::vector<std::string>;

class ReferenceData {
 public:
  struct Deadline {
    std::int64_t store_ms = 0;
    std::int64_t wall_ms = 0;
    // A client has asked for so long a life, at this true time.
    std::int64_t life_ms = 0;
    TimePoint sent_at;
  };
  struct Item {
    std::string value;
    std::optional<Deadline> deadline;
    std::int64_t fence = 0;
    std::string_view type = "string";  // or "hash" or "zset": see reference_collections.cpp
  };
  // For the subscribers of a channel.
  struct Message {
    raft::Index entry = 0;
    std::string channel;
    std::optional<std::string> text;  // none: a change that no message tells
  };

  // ---- after any entry so far ----

  const Item* find(const std::string& key, raft::Index after) const;
  // `pattern`: a key, or a prefix and `*`.
  std::vector<std::string> keys(std::string_view pattern, raft::Index after) const;
  // By one of the entries after `after`, up to `through`.
  bool has_changed(const std::string& key, raft::Index after, raft::Index through) const;
  bool has_kept(const std::string& key, raft::Index after, raft::Index through) const;
  bool has_had(const std::string& key, raft::Index after, raft::Index through) const;
  std::int64_t time_ms(raft::Index after) const;

  // ---- in the latest entry ----

  raft::Index entry() const noexcept { return entry_; }
  std::int64_t version() const noexcept { return std::ssize(first_headers_) + 1; }
  // The first entry of at least this data version, which is above 1; 0 if there is none.
  raft::Index first_header(std::size_t version) const noexcept {
    return version - 2 < first_headers_.size() ? first_headers_[version - 2] : 0;
  }
  // Rises with each change of a key or of the scripts, and with each message.
  std::uint64_t changes() const noexcept { return changes_; }
  std::int64_t wall_ms() const noexcept { return wall_ms_; }
  bool is_full() const noexcept { return quota_bytes_ != 0 && used_bytes_ > quota_bytes_; }
  std::int64_t bytes_of(const std::string& key, const Item& item, raft::Index after) const;
  std::size_t value_bytes_of(const Item& item, raft::Index after) const;
  // It follows the elements of a key with an index, for what that takes of the quota in version 4.
  static constexpr char index_padding = '\xff';

  void begin_entry(raft::Index entry) noexcept { entry_ = entry; }
  // Returns the keys that expire.
  std::vector<std::pair<std::string, Deadline>> apply_header(std::int64_t version,
                                                             std::int64_t elapsed_ms,
                                                             std::int64_t wall_ms,
                                                             std::int64_t quota_bytes);
  void put(const std::string& key, std::string value, std::optional<Deadline> deadline,
           std::string_view event, std::string_view type = "string");
  bool erase(const std::string& key, std::string_view event);
  void erase_all();
  void notify(std::string_view event, const std::string& key);
  void publish(std::string channel, std::optional<std::string> text);

  bool has_script(const std::string& sha) const { return scripts_.contains(sha); }
  void add_script(const std::string& sha, std::string_view text);
  void erase_scripts();

  bool keeps_messages = false;
  std::vector<Message> messages;

 private:
  struct Version {
    raft::Index entry = 0;
    std::optional<Item> item;
  };

  void replace(const std::string& key, std::optional<Item> item);

  std::map<std::string, std::vector<Version>> keys_;
  std::map<std::pair<std::int64_t, std::int64_t>, std::string> deadlines_;  // by time and fence
  std::map<std::string, std::int64_t> scripts_;                             // their bytes
  std::map<raft::Index, std::int64_t> times_;                               // of the headers
  std::vector<raft::Index> first_headers_;
  std::uint64_t changes_ = 0;
  raft::Index entry_ = 0;
  std::int64_t wall_ms_ = 0;
  std::int64_t revision_ = 1;  // the fence of the keys from before the first header
  std::int64_t used_bytes_ = 0;
  std::int64_t quota_bytes_ = 0;
};

bool matches_pattern(std::string_view pattern, std::string_view text) noexcept;

}  // namespace piccolo::sim
