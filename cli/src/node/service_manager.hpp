#pragma once

#include <system_error>

namespace piccolo::cli {

// Tells systemd that the service has started, if `NOTIFY_SOCKET` asks for that (sd_notify(3)).
std::error_code notify_service_manager();

}  // namespace piccolo::cli
