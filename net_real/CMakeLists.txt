# Asio. It consists of headers, so all parts of a program must compile it with the same settings.
add_library(piccolo_asio INTERFACE)
target_link_libraries(piccolo_asio INTERFACE Boost::headers Threads::Threads)
find_package(Boost CONFIG QUIET)  # for its version
if(Boost_VERSION VERSION_GREATER_EQUAL 1.84)
  message(WARNING "watch.hpp uses internals of Boost.Asio, and fits those of Boost 1.81 to 1.83. This is "
    "Boost ${Boost_VERSION}: run the tests (ctest -L real).")
endif()

piccolo_component(net_real DEPENDS piccolo::core PRIVATE_DEPENDS spdlog::spdlog Threads::Threads BUILD_DEPENDS piccolo_asio)
# os::FileDescriptor is only a header. Linking piccolo::os would make real programs depend on libdw.
target_include_directories(piccolo_net_real PRIVATE ${PROJECT_SOURCE_DIR}/os/include)
piccolo_in_pieces(piccolo_net_real)
piccolo_optimise_less(piccolo_net_real)
