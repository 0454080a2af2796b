#pragma once

// Deprecated names of piccolo/core/executor.hpp, which includes this file.

namespace piccolo {

class ExecutorHook;
using RunnableHook [[deprecated("use ExecutorHook")]] = ExecutorHook;

}  // namespace piccolo
