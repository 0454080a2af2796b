// Deprecated members of `Fiber`. Included in its definition.

// `outermost` is the promise of a `Task<void>` that was released.
template <class Promise>
  requires requires(Promise promise) { promise.get_return_object(); }
[[deprecated("pass the Task<void> itself")]] Fiber(Executor& executor, FiberOwner& owner,
                                                   Promise& outermost, std::uint64_t id)
    : Fiber(executor, owner, outermost.get_return_object(), id) {}
