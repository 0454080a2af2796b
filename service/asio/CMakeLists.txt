# The library has no Boost in it. The headers are compiled against the user's.
piccolo_component(asio DEPENDS piccolo::core)
piccolo_in_pieces(piccolo_asio)
piccolo_optimise_less(piccolo_asio RELEASE -O2)
# It changes Asio's I/O objects, so it must come before them.
target_compile_options(piccolo_asio INTERFACE "$<$<COMPILE_LANGUAGE:CXX>:SHELL:-include piccolo/asio/bridge.hpp>")
