#pragma once

#include <stdexcept>

namespace piccolo::image {

// Why an image cannot be used. The text continues "the image `NAME` ", and ends with the fix.
class ImageError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class ImageNotPulled : public ImageError {
 public:
  using ImageError::ImageError;
};

}  // namespace piccolo::image
