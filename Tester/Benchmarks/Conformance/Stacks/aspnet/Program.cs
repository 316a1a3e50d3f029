WebApplication app = WebApplication.Create(args);
int count = 0;
app.MapGet("/", () => new { Order = Interlocked.Increment(ref count), Id = Guid.NewGuid() });
app.Run("http://0.0.0.0:8080");
