# Only for Piccolo's own components: the library is installed, its headers are not.
piccolo_component(os PRIVATE_DEPENDS piccolo::core)
piccolo_link_optional(os libdw piccolo_libdw src/symbolizer.cpp)
piccolo_in_pieces(piccolo_os)
# It spends its time in the kernel and in libdw.
piccolo_optimise_less(piccolo_os RELEASE -O1)
