// Deprecated members of `World`. Included in its definition.

// A fault that these functions begin has no handle: another function ends it. Faults add up, and
// each needs its own call to end. Only the last fault of a name or a clock counts.

[[deprecated("use inject(Refuse{host})")]] void refuse_connects(HostId host);
[[deprecated("use InjectedFault::heal")]] void accept_connects(HostId host);
[[deprecated("use inject(RefuseConnect{from, to, nth})")]] void refuse_connect(HostId from,
                                                                               HostId to,
                                                                               std::uint64_t nth);
[[deprecated("use inject(Pause{process})")]] void pause(ProcessId process);
[[deprecated("use InjectedFault::heal")]] void resume(ProcessId process);
[[deprecated("use inject(NoDescriptors{process})")]] void exhaust_descriptors(ProcessId process);
[[deprecated("use InjectedFault::heal")]] void free_descriptors(ProcessId process);
[[deprecated("use inject(ShortIo{host})")]] void shorten_io(HostId host);
[[deprecated("use InjectedFault::heal")]] void restore_io(HostId host);
[[deprecated("use inject(PortTaken{host, port})")]] void take_port(HostId host, std::uint16_t port);
[[deprecated("use InjectedFault::heal")]] void give_back_port(HostId host, std::uint16_t port);
[[deprecated("use inject(ClockStep{host, by})")]] void step_wall_clock(HostId host, Duration by);
[[deprecated("use inject(ClockDrift{host, ppm})")]] void drift_clock(HostId host, std::int32_t ppm);
[[deprecated("use inject(NameTrouble{host, What::unknown})")]] void hide_name(HostId host);
[[deprecated("use inject(NameTrouble{host, What::unanswered})")]] void silence_name(HostId host);
[[deprecated("use inject(NameTrouble{host, What::late, by})")]] void slow_name(HostId host,
                                                                               Duration by);
[[deprecated("use inject(NameTrouble{host, What::moved, {}, to})")]] void move_name(HostId host,
                                                                                    HostId to);
[[deprecated("use InjectedFault::heal")]] void restore_name(HostId host);
[[deprecated("use inject(Hup{a, b, how, pick})")]] bool hang_up(HostId a, HostId b, HangUp how,
                                                                std::uint64_t pick);
[[deprecated("use inject(Cut{from, to})")]] void cut(HostId from, HostId to);
[[deprecated("use InjectedFault::heal")]] void mend(HostId from, HostId to);
[[deprecated("use inject(Partition{a, b})")]] void partition(HostId a, HostId b);
[[deprecated("use InjectedFault::heal")]] void heal(HostId a, HostId b);
[[deprecated("use inject(Split{{host}})")]] void isolate(HostId host);
[[deprecated("use InjectedFault::heal")]] void rejoin(HostId host);
[[deprecated("use inject(Split{hosts})")]] void split(std::span<const HostId> side);
[[deprecated("use InjectedFault::heal")]] void unite(std::span<const HostId> side);
[[deprecated("use inject(OnlyRing{})")]] void leave_ring();
[[deprecated("use InjectedFault::heal")]] void heal_ring();
[[deprecated("use inject(Clog{host})")]] void clog(HostId host);
[[deprecated("use InjectedFault::heal")]] void unclog(HostId host);
[[deprecated("use inject(Swizzle{hosts, lasting, pick})")]] void swizzle(
    std::span<const HostId> hosts, Duration lasting, std::uint64_t pick);
[[deprecated("use inject(Delay{from, to, extra})")]] void add_delay(HostId from, HostId to,
                                                                    Duration extra);
[[deprecated("use InjectedFault::heal")]] void remove_delay(HostId from, HostId to, Duration extra);
[[deprecated("use inject(Loss{from, to, ppm})")]] void add_loss(HostId from, HostId to,
                                                                std::uint32_t ppm);
[[deprecated("use InjectedFault::heal")]] void remove_loss(HostId from, HostId to,
                                                           std::uint32_t ppm);
[[deprecated("use inject(Duplicate{from, to, ppm})")]] void add_duplication(HostId from, HostId to,
                                                                            std::uint32_t ppm);
[[deprecated("use InjectedFault::heal")]] void remove_duplication(HostId from, HostId to,
                                                                  std::uint32_t ppm);
[[deprecated("use inject(Reorder{from, to, ppm, by})")]] void add_reordering(HostId from, HostId to,
                                                                             std::uint32_t ppm,
                                                                             Duration by);
[[deprecated("use InjectedFault::heal")]] void remove_reordering(HostId from, HostId to,
                                                                 std::uint32_t ppm, Duration by);
[[deprecated("use inject(Hold{from, to})")]] void hold(HostId from, HostId to);
[[deprecated("use InjectedFault::heal")]] void release(HostId from, HostId to);
[[deprecated("use inject(Throttle{from, to, bytes_per_second})")]] void throttle(
    HostId from, HostId to, std::uint64_t bytes_per_second);
[[deprecated("use InjectedFault::heal")]] void unthrottle(HostId from, HostId to,
                                                          std::uint64_t bytes_per_second);
