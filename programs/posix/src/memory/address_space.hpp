#pragma once

// The memory of one simulated process. Its destructor frees everything, so a killed process leaves
// nothing.
//
// Callers check the arguments of system calls: an `Extent` here is whole pages below
// `layout::highest`. Results are an address or 0, or a negative error number.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "machine/hidden_faults.hpp"
#include "machine/patch.hpp"
#include "memory/areas.hpp"
#include "memory/file_version.hpp"
#include "memory/layout.hpp"
#include "memory/map.hpp"
#include "memory/turns/address_range.hpp"
#include "memory/turns/turn_plan.hpp"

namespace piccolo::posix {

// What a process has set, or got from the loader, apart from its mappings. A fork copies it.
struct MemorySettings {
  std::vector<std::byte> auxiliary_vector;
  Extent arguments;                                  // the strings of argv
  std::uint64_t stack_bytes = 8 * layout::mebibyte;  // the limit for memory that grows down
  bool locks_new_mappings = false;                   // MCL_FUTURE
  int barriers = 0;                                  // registered with membarrier(2)
  // It has had a second thread, or memory that another process can write.
  bool is_concurrent = false;
  bool has_shared_memory = false;  // the latter
};

class AddressSpace : public MemorySettings, public std::enable_shared_from_this<AddressSpace> {
 public:
  enum class Room : std::uint8_t {
    anywhere,
    for_code,  // near the stubs of system calls, if possible
    low,       // MAP_32BIT
  };
  // The same for two processes if they share the memory there. Only to compare it.
  struct Place {
    const void* object = nullptr;
    std::uint64_t offset = 0;
  };

  explicit AddressSpace(std::shared_ptr<AddressRange> home);
  ~AddressSpace();
  AddressSpace& operator=(const AddressSpace&) = delete;

  // Call it before the program runs, and before its memory is used: other processes can have the
  // same addresses. Some memory comes to its place only at a fault, so the real kernel must not be
  // given addresses of a program.
  void move_in() {
    if (current != this) take_turn();
  }
  // A copy with the same addresses.
  std::shared_ptr<AddressSpace> fork();
  // The same for memory in which nothing runs. The copy is in place.
  std::shared_ptr<AddressSpace> start_copy();

  // ---- questions ----
  const Areas& areas() const noexcept { return areas_; }
  const std::shared_ptr<AddressRange>& home() const noexcept { return ranges_.front(); }
  // Whether an access there can only reach memory of this process. It can still be a fault.
  bool contains(std::uint64_t address, std::uint64_t size) const noexcept;
  // How many of these bytes, from the first on, are mapped with these permissions.
  std::uint64_t accessible_bytes(std::uint64_t address, std::uint64_t size,
                                 int protection) const noexcept;
  bool is_mapped(std::uint64_t address) const noexcept { return areas_.find(address) != nullptr; }
  bool is_free(Extent addresses) const noexcept { return areas_.in(addresses).empty(); }
  bool has_go_shadow() const noexcept { return !is_free({layout::go_shadow, layout::homes}); }
  Place shared_place(std::uint64_t address) const noexcept;
  std::uint64_t mapped_bytes() const noexcept;
  std::uint64_t writable_bytes() const noexcept;  // of private mappings
  std::uint64_t locked_bytes(Extent addresses = {0, layout::highest}) const noexcept;
  Extent heap() const noexcept { return heap_; }
  // Its memory as text, with the files that it comes from: see /proc/pid/maps in proc(5).
  std::string describe() const;
  // Free addresses, or 0. They depend only on the home and on what this process has mapped.
  std::uint64_t find_room(std::uint64_t size, Room room) const noexcept;
  // Whether `find_room` can give addresses like these.
  bool is_near_home(Extent addresses) const noexcept;

  // Whether memory at these free addresses could be made accessible.
  bool can_use(Extent addresses) const;

  // ---- changes ----
  // Replaces what was there. -EBUSY if the simulator needs these addresses itself, and -ENOEXEC
  // for code where its system calls would not be stopped. `protect` and `remap` can fail so too.
  std::int64_t map(Extent addresses, const Mapping& mapping, std::uint64_t offset = 0);
  void unmap(Extent addresses);
  // These skip addresses that are not mapped.
  std::int64_t protect(Extent addresses, int protection);
  void change(Extent addresses, const std::function<void(Mapping&)>& apply);
  void populate(Extent addresses);
  // Private memory becomes zeros again, or its file.
  void discard(Extent addresses);
  // Moves areas to other addresses, which must be free.
  std::int64_t move(Extent addresses, std::uint64_t to);
  // Maps what the object or the anonymous memory at `from` has there and after it, at free
  // addresses.
  std::int64_t map_again(std::uint64_t from, Extent to, std::uint64_t skipped);
  // False if the addresses are in use, or not for the heap.
  bool set_heap_end(std::uint64_t end);

  // ---- for the loader ----
  // Prepares these low addresses for a program that only works there. Throws std::runtime_error if
  // the simulator uses them itself.
  void claim_low(Extent addresses);
  // After that program was loaded: all its processes get the same code and constants, which then
  // stay in place while they take turns.
  void share_low_constants(const FileVersion& file);
  // See `CallStubs::add_call`.
  std::uint64_t add_call(std::uint32_t number) { return own_stubs().add_call(number); }
  // Fills the unused part of the stack with zeros.
  void clear_stack_below(std::uint64_t pointer);

  // ---- for the scheduler; the memory must be moved in ----
  // Unless they have this version, gives each mapping of code the breakpoints for its file.
  // Outside of `running`, the first ones are deferred.
  using PointsOfFile =
      std::function<const std::vector<CodePoint>&(const std::shared_ptr<const MappedObject>&)>;
  void set_breakpoints(std::uint64_t version, const PointsOfFile& points_of, Extent running);
  bool has_breakpoints(std::uint64_t version) const noexcept {
    return breakpoint_version_ == version && known_code_changes_ == code_changes;
  }
  void clear_breakpoints() noexcept;
  // Also if only other processes have set them.
  void clear_common_breakpoints() noexcept;
  // Whatever the permissions of this mapped address are. False if its file is read-only.
  bool overwrite_code(std::uint64_t address, std::byte value);

  // ---- for `HostMemory` ----
  struct Account {
    bool is_open = false;
    bool is_exact = false;        // then it gets no `SparePages`
    std::uint64_t granted = 0;    // bytes that were made accessible since this was reset
    std::uint64_t inherited = 0;  // bytes that Linux would share with the parent
  };
  Account account;

 private:
  using Entry = Areas::Map::value_type;

  AddressSpace(const AddressSpace& forked_from);  // without its memory

  std::uint64_t first_fit(Extent window, std::uint64_t size) const noexcept;

  // ---- mappings.cpp ----
  std::int64_t add(std::uint64_t begin, Area area);
  void add_stubs(Extent addresses);
  std::int64_t provide_pages(Extent addresses);
  std::int64_t provide_pages(Entry& entry);
  std::int64_t map_anonymous(Extent addresses, int protection);
  std::int64_t map_code(Entry& entry);
  void split(Extent addresses);
  void split_at_ranges(Extent addresses);
  void remove(Extent addresses);

  // ---- page_faults.cpp ----
  static bool repair(const PageFault& fault) noexcept;
  bool first_use(std::uint64_t address, const Entry& entry);
  bool grow_down(std::uint64_t address);
  bool inspect_code(const PageFault& fault, Entry& entry);
  int withheld_from(const Area& area) const noexcept;

  // ---- same_addresses.cpp ----
  void take_turn();
  void clear_sparse_areas();
  bool join_ranges(Extent addresses);
  AddressRange& range_of(std::uint64_t address) const noexcept;
  TurnPlan& plan_for(const AddressRange& range);
  void exchange(AddressRange& range);
  static void exchange_commons(AddressRange& range, const TurnPlan& plan);
  // Whether it may get real pages that others have used, which spoils an exact account.
  bool may_share_pages() const noexcept;
  void unpark(const AreaRun& run);
  void unpark(Extent wanted);
  void unpark_at_fault(Entry& entry);

  // ---- padded_heap.cpp ----
  void pad_heap_in_time();
  bool resize_padded_heap(std::uint64_t end, const Mapping& added);
  void remove_padding(Extent addresses) noexcept;

  // ---- copies.cpp ----
  void make_own(Entry& entry);
  CallStubs& own_stubs();
  void split_stack();
  const std::vector<Extent>& content_of(std::uint64_t begin, const Area& area);
  void add_parked_copy(const AreaRun& original, bool may_reuse);
  void hand_back_to(AddressSpace& parent);
  void free_pages(AddressRange& range) noexcept;

  static constinit inline thread_local AddressSpace* current = nullptr;  // whose turn it is

  std::vector<std::shared_ptr<AddressRange>> ranges_;  // that it has pages in; first its home
  std::weak_ptr<AddressSpace> parent_;                 // that it was forked from
  Areas areas_;
  std::map<const AddressRange*, TurnPlan> plans_;
  Extent heap_;
  std::uint64_t turns_without_padding_ = 0;
  CallStubs stubs_;
  CallStubs low_stubs_;
  std::uint64_t breakpoint_version_ = 0;  // 0: it has set none
  std::uint64_t known_code_changes_ = 0;
  bool has_sparse_areas_ = false;  // that are accessible, but have no pages yet
  int inspections_left_ = 16;      // see `inspect_code`
  std::map<std::uint64_t, std::vector<Extent>> content_;  // see `content_of`
};

}  // namespace piccolo::posix
