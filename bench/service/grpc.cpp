// Echoes with unary calls of gRPC, on one completion queue, which is its fastest interface. The
// messages are plain bytes, so it is spared Protocol Buffers.
//
// The kind `stream` streams from the client to the server, and lets gRPC batch small messages. Each
// is copied from a string and into one, which is the least that a codec does.

#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>

#include <chrono>
#include <deque>
#include <memory>
#include <stdexcept>

#include "roles.hpp"

namespace piccolo::bench {
namespace {

constexpr const char* method = "/bench.Echo/Echo";

// What protoc would generate.
struct EchoService final : grpc::Service {
  EchoService() {
    AddMethod(new grpc::internal::RpcServiceMethod(method, grpc::internal::RpcMethod::NORMAL_RPC,
                                                   nullptr));
  }
  using Service::RequestAsyncUnary;
};

struct Request {
  grpc::ServerContext context;
  grpc::ByteBuffer bytes;
  grpc::ServerAsyncResponseWriter<grpc::ByteBuffer> writer{&context};
  bool is_answered = false;
};

void serve() {
  EchoService service;
  grpc::ServerBuilder builder;
  int port = 0;
  builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(), &port);
  builder.RegisterService(&service);
  const auto queue = builder.AddCompletionQueue();
  const auto server = builder.BuildAndStart();
  const auto expect = [&] {
    auto* const next = new Request();
    service.RequestAsyncUnary(0, &next->context, &next->bytes, &next->writer, queue.get(),
                              queue.get(), next);
  };
  for (int each = 0; each < connections; ++each) expect();
  announce(port);
  void* tag = nullptr;
  for (bool is_ok = false; queue->Next(&tag, &is_ok);) {
    auto* const request = static_cast<Request*>(tag);
    if (request->is_answered) {
      delete request;
      continue;
    }
    expect();
    request->is_answered = true;
    request->writer.Finish(request->bytes, grpc::Status::OK, request);
  }
}

struct Client {
  explicit Client(const std::shared_ptr<grpc::Channel>& channel) : stub(channel) {}

  void call(grpc::CompletionQueue& queue) {
    const grpc::Slice text(std::string(message_bytes, 'x'));
    reader.reset();
    context = std::make_unique<grpc::ClientContext>();
    context->set_deadline(std::chrono::system_clock::now() + std::chrono::seconds(10));
    reader = stub.PrepareUnaryCall(context.get(), method, grpc::ByteBuffer(&text, 1), &queue);
    reader->StartCall();
    reader->Finish(&reply, &status, this);
  }

  grpc::GenericStub stub;
  std::unique_ptr<grpc::ClientContext> context;
  std::unique_ptr<grpc::GenericClientAsyncResponseReader> reader;
  grpc::ByteBuffer reply;
  grpc::Status status;
  int trips = 0;
};

std::shared_ptr<grpc::Channel> channel_to(std::uint16_t port) {
  grpc::ChannelArguments arguments;
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);  // a connection for each channel
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  const std::string target = "ipv4:127.0.0.1:" + std::to_string(port);
  return CreateCustomChannel(target, grpc::InsecureChannelCredentials(), arguments);
}

void load(std::uint16_t port) {
  grpc::CompletionQueue queue;
  std::deque<Client> clients;
  for (int each = 0; each < connections; ++each) clients.emplace_back(channel_to(port)).call(queue);
  for (int left = connections * trips_per_connection; left > 0; --left) {
    void* tag = nullptr;
    bool is_ok = false;
    queue.Next(&tag, &is_ok);
    Client& client = *static_cast<Client*>(tag);
    if (!client.status.ok() || client.reply.Length() != message_bytes)
      throw std::runtime_error("a wrong reply");
    if (++client.trips < trips_per_connection) client.call(queue);
  }
}

struct Download {
  void step(bool is_ok) {
    if (has_ended) return;
    has_ended = !is_ok;
    if (has_ended) {
      context.AddTrailingMetadata("bytes", std::to_string(bytes));
      return stream.Finish(grpc::Status::OK, this);
    }
    std::string text;
    text.reserve(message.Length());
    static_cast<void>(message.Dump(&slices));
    for (const grpc::Slice& each : slices)
      text.append(reinterpret_cast<const char*>(each.begin()), each.size());
    bytes += text.size();
    slices.clear();
    message.Clear();
    stream.Read(&message, this);
  }

  grpc::GenericServerContext context;
  grpc::GenericServerAsyncReaderWriter stream{&context};
  grpc::ByteBuffer message;
  std::vector<grpc::Slice> slices;
  std::size_t bytes = 0;
  bool has_ended = false;
};

void serve_streams() {
  grpc::AsyncGenericService service;
  grpc::ServerBuilder builder;
  int port = 0;
  builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(), &port);
  builder.RegisterAsyncGenericService(&service);
  const auto queue = builder.AddCompletionQueue();
  const auto server = builder.BuildAndStart();
  std::deque<Download> downloads(connections);
  for (Download& each : downloads)
    service.RequestCall(&each.context, &each.stream, queue.get(), queue.get(), &each);
  announce(port);
  void* tag = nullptr;
  for (bool is_ok = false; queue->Next(&tag, &is_ok);) static_cast<Download*>(tag)->step(is_ok);
}

struct Upload {
  // Returns false at its end.
  bool step(const std::string& text) {
    const std::size_t count = messages_per_stream(text.size());
    ++steps;
    if (steps <= count) {
      const grpc::Slice slice(text);
      grpc::WriteOptions options;
      if (text.size() <= message_bytes) options.set_buffer_hint();
      stream->Write(grpc::ByteBuffer(&slice, 1), options, this);
    }
    if (steps == count + 1) stream->WritesDone(this);
    if (steps == count + 2) stream->Finish(&status, this);
    if (steps <= count + 2) return true;
    if (!status.ok() || context.GetServerTrailingMetadata().find("bytes")->second !=
                            std::to_string(count * text.size()))
      throw std::runtime_error("a wrong count");
    return false;
  }

  grpc::ClientContext context;
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> stream;
  grpc::Status status;
  std::size_t steps = 0;
};

void load_streams(const Role& role) {
  grpc::CompletionQueue queue;
  const std::string text(role.bytes, 'x');
  std::deque<Upload> uploads(connections);
  for (Upload& each : uploads) {
    each.stream =
        grpc::GenericStub(channel_to(role.port)).PrepareCall(&each.context, method, &queue);
    each.stream->StartCall(&each);
  }
  void* tag = nullptr;
  bool is_ok = false;
  for (int left = connections; left > 0 && queue.Next(&tag, &is_ok);) {
    if (!static_cast<Upload*>(tag)->step(text)) --left;
  }
}

}  // namespace
}  // namespace piccolo::bench

int main(int argc, char** argv) try {
  const piccolo::bench::Role role({argv, static_cast<std::size_t>(argc)});
  if (role.kind == "stream") {
    role.port == 0 ? piccolo::bench::serve_streams() : piccolo::bench::load_streams(role);
  } else {
    role.port == 0 ? piccolo::bench::serve() : piccolo::bench::load(role.port);
  }
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
