file(STRINGS ${piccolo_boost_directory}/boost/version.hpp is_known REGEX "${piccolo_known_boost}")
if(NOT is_known)
  message(WARNING "Piccolo uses internals of Boost.Asio (watch.hpp), and fits those of Boost 1.81 to 1.93. It only found another "
    "version, in ${piccolo_boost_directory}. Install one of those beside it, or run the tests (ctest -L real).")
endif()

piccolo_component(net_real DEPENDS piccolo::core PRIVATE_DEPENDS spdlog::spdlog Threads::Threads)
piccolo_use_boost(piccolo_net_real)
# os::FileDescriptor is only a header. Linking piccolo::os would make real programs depend on libdw.
target_include_directories(piccolo_net_real PRIVATE ${PROJECT_SOURCE_DIR}/support/os/include)
piccolo_in_pieces(piccolo_net_real)
piccolo_optimise_less(piccolo_net_real)
