// POST stores its body as the name of a file, and GET lists those names. Requests run on the thread pool.
using System.Net;
using System.Runtime.InteropServices;
using System.Text;

Directory.CreateDirectory("entries");
var listener = new HttpListener { Prefixes = { "http://*:8080/" } };
listener.Start();
for (;;) {
    var context = await listener.GetContextAsync();
    _ = Task.Run(() => Answer(context));
}

static async Task Answer(HttpListenerContext context) {
    try {
        var answer = "";
        if (context.Request.HttpMethod == "POST") {
            var name = await new StreamReader(context.Request.InputStream).ReadToEndAsync();
            File.Create(Path.Join("entries", Path.GetFileName(name))).Dispose();
            Sync("entries");
            Sync(".");
        } else {
            answer = string.Join(' ', Directory.GetFiles("entries").Select(Path.GetFileName));
        }
        context.Response.Close(Encoding.UTF8.GetBytes(answer), true);
    } catch (IOException) {
        context.Response.StatusCode = 500;
        context.Response.Close();
    }
}

// .NET cannot open a directory.
static void Sync(string directory) {
    var descriptor = open(directory, 0);
    var hasFailed = descriptor < 0 || fsync(descriptor) < 0;
    close(descriptor);
    if (hasFailed) throw new IOException($"cannot sync {directory}");

    [DllImport("libc")] static extern int open(string path, int flags);
    [DllImport("libc")] static extern int fsync(int descriptor);
    [DllImport("libc")] static extern int close(int descriptor);
}
