// The parsers of sim/src/secrets. All secrets here are made up.

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "property.hpp"
#include "secrets/credentials.hpp"
#include "secrets/masking.hpp"
#include "secrets/references.hpp"
#include "secrets/secret_texts.hpp"
#include "secrets/settings.hpp"
#include "secrets/spelling.hpp"

namespace piccolo::sim {
namespace {

std::string joined_pieces(const std::vector<std::string>& pieces) {
  std::string text;
  for (const std::size_t each : *rc::gen::arbitrary<std::vector<std::size_t>>())
    text += pieces[each % pieces.size()];
  return text;
}

std::string some_syntax() {
  return joined_pieces({"\\",        "\\u",
                        "d83d",      "\\x",
                        "%",         "4",
                        "&",         "&#",
                        "&amp;",     ";",
                        "'",         "\"",
                        "{",         "}",
                        "[",         "=",
                        ":",         "://",
                        "@",         "/",
                        "?",         ",",
                        " ",         "\n",
                        "...",       "\xff",
                        "pwd",       "db",
                        "log:",      "Gx7Lantern",
                        "${secret.", "A",
                        "+",         "correct horse",
                        {'\0'}});
}

std::string some_password() {
  return "Gx7" +
         joined_pieces(
             {"a", "Z", "9", "@", ":", "/", "&", "=", "%", "+", " ", "\"", "\\", "\xc3\xa9"}) +
         "q4";
}

std::string percent_encoded(std::string_view text) {
  std::string result;
  for (const char each : text) {
    const auto byte = static_cast<unsigned char>(each);
    const std::string_view digits = "0123456789ABCDEF";
    result += is_letter_or_digit(each) ? std::string{each}
                                       : std::string{'%', digits[byte / 16U], digits[byte % 16U]};
  }
  return result;
}

std::string json_escaped(std::string_view text) {
  std::string result;
  for (const char each : text)
    result += each == '"' || each == '\\' ? std::string{'\\', each} : std::string{each};
  return result;
}

TEST_CASE("the password of a connection string is a secret by itself") {
  rc::prop("in each format", [] {
    const std::string password = some_password();
    const std::string encoded = percent_encoded(password);
    for (const std::string& value :
         {"pg://app:" + encoded + "@db/shop", "app:" + encoded + "@tcp(db:3306)/shop",
          "jdbc:pg://db/shop?password=" + encoded + "&user=app",
          "host=db password='" + json_escaped(password) + "' user=app",
          "Server=db;Pwd=" + password + ";Uid=app",
          R"({"user": "app", "key": ")" + json_escaped(password) + "\"}"}) {
      const auto texts = texts_of_secret({"A", value, {"A"}}, {.names = "db\n"});
      RC_ASSERT(std::ranges::count(texts, password, &SecretText::text) > 0);
    }
  });
}

TEST_CASE("an escaped text is recognised and decoded") {
  rc::prop("for a URL and for JSON", [] {
    const std::string password = some_password();
    RC_ASSERT(without_escapes(percent_encoded(password), "%") == password);
    RC_ASSERT(without_escapes(json_escaped(password), "\\") == password);
    RC_ASSERT(spelling_at(percent_encoded(password), 0, password).bytes == password.size());
    RC_ASSERT(spelling_at(json_escaped(password), 0, password).bytes == password.size());
  });
}

TEST_CASE("the parsers of secrets accept any text") {
  // A text that this program has as a constant would be harmless.
  const std::string phrase = std::string("correct-horse") + "-battery";
  add_secrets({{"A", std::string("Gx7Lantern") + "&\"%4 9", {"A"}}, {"B", phrase, {"B"}}}, {});
  rc::prop("and stay within it", [&phrase] {
    const std::string text = some_syntax();
    std::size_t end = 0;
    for (const SecretMatch& each : find_secrets(text, true)) {
      RC_ASSERT(end <= each.begin && each.begin < each.end && each.end <= text.size());
      end = each.end;
    }
    RC_ASSERT(!without_secrets(text + " " + phrase).contains(phrase));
    for (const SecretText& each : texts_of_secret({"C", text, {"C"}}, {}))
      RC_ASSERT(!each.text.empty());
    RC_ASSERT(!is_simulated_address("pg://app:x@db/" + text, "db\n"));
    RC_ASSERT(with_secret_values(text, [](std::string_view) { return std::nullopt; }) == text);
  });
}

}  // namespace
}  // namespace piccolo::sim
