#pragma once

// These types were released as parts of the store, so they keep its namespace and include paths.

#include "piccolo/node/store/detail/link_handler.hpp"
#include "piccolo/node/store/detail/observer.hpp"
#include "piccolo/node/store/link_messages.hpp"
#include "piccolo/node/store/server_files.hpp"

namespace piccolo::consensus {

using Conflict = store::Conflict;
using Contention = store::Contention;
using ForwardedRequest = store::ForwardedRequest;
using ForwardResult = store::ForwardResult;
using Hello = store::Hello;
using LinkHandler = store::LinkHandler;
using MemberHealth = store::MemberHealth;
using MemberObserver = store::StoreObserver;
using MemberStatus = store::MemberStatus;
using ProtocolVersions = store::ProtocolVersions;
using ServerFiles = store::ServerFiles;
using SnapshotReader = store::SnapshotReader;
using SnapshotSlice = store::SnapshotSlice;
using SnapshotWriter = store::SnapshotWriter;

}  // namespace piccolo::consensus
