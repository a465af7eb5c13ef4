using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;
using Holdfast.Vault.Appending;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Bench.Vault;

/// <summary>Counts the requests of log runs and copies, in a new vault and after a week at <c>rpo: 1m</c>.</summary>
internal sealed class LogWeek(string holdfast, string directory)
{
    private const string Database = "orders";
    private static readonly TimeSpan RunInterval = TimeSpan.FromSeconds(20);

    private readonly string _spool = Directory.CreateDirectory(Path.Join(directory, "spool")).FullName;
    private readonly string _password = Path.Join(directory, "password");
    private int _segments;

    public static async Task RunAsync(string holdfast, string folder)
    {
        Console.WriteLine("| Vault | Log run, empty cache | Next log run | Copy of one log snapshot |");
        Console.WriteLine("| --- | --: | --: | --: |");
        foreach (var isAged in (bool[])[false, true])
        {
            var directory = Directory.CreateDirectory(Path.Join(folder, "logs"));
            await new LogWeek(holdfast, directory.FullName).MeasureAsync(isAged);
            directory.Delete(recursive: true);
        }
    }

    private async Task MeasureAsync(bool isAged)
    {
        await File.WriteAllTextAsync(_password, "correct horse battery staple");
        File.SetUnixFileMode(_password, UnixFileMode.UserRead);
        var (first, far) = (Path.Join(directory, "first"), Path.Join(directory, "far"));
        Run("vault", "init", "--vault", first);
        Run("vault", "init", "--vault", far);
        if (isAged)
            await FillAsync(first);

        using var server = new RestServer(holdfast, directory, TimeSpan.Zero);
        string[] log = ["database", "log", Database, "--spool", _spool, "--vault", server.UrlOf("first")];
        string[] copy =
        [
            .. (string[])["vault", "copy", "--vault", server.UrlOf("far")],
            .. (string[])["--from-vault", server.UrlOf("first"), "--from-password-file", _password],
        ];
        var cold = Count(log, spools: true);
        Run(copy);
        Run(copy);
        var (warm, copied) = (Count(log, spools: true), Count(copy, spools: false));
        Console.WriteLine($"| {(isAged ? "After a week" : "New")} | {cold} | {warm} | {copied} |");

        int Count(string[] command, bool spools)
        {
            if (spools)
                Spool();
            var before = server.Requests;
            Run(command);
            return server.Requests - before;
        }
    }

    /// <summary>
    /// Leaves the vault as a log job does just before its hourly merge. A merged snapshot stands for three hours,
    /// however many runs it replaces, so the first days have fewer runs.
    /// </summary>
    private async Task FillAsync(string location)
    {
        var end = TimeProvider.System.GetUtcNow();
        var clock = new Clock { Now = end.AddDays(-7) };
        using var password = VaultPassword.FromFile(_password);
        await using var backend = new DirectoryBackend(location);
        await using var vault = await VaultRepository.OpenAsync(backend, password, default);
        await StoreAsync(until: end.AddHours(-2), TimeSpan.FromMinutes(90));
        await StoreAsync(until: end.AddHours(-1), RunInterval);
        await new LogMerge(vault, Console.Error.WriteLine, clock).RunAsync(default);
        await new IndexCompactor(vault, clock).RunAsync(default);
        await StoreAsync(until: end, RunInterval);

        async Task StoreAsync(DateTimeOffset until, TimeSpan interval)
        {
            for (; clock.Now < until; clock.Now += interval)
            {
                Spool();
                await using var held = await VaultLock.ShareAsync(vault, TimeProvider.System, default);
                await new PostgresLogBackup(vault, held, clock).RunAsync(Database, new WalSpool(_spool), default);
            }

            clock.Now = until;
        }
    }

    private void Spool()
    {
        var segment = new Reliability.Tests.Programs.WalSegment(++_segments);
        File.WriteAllBytes(Path.Join(_spool, segment.Name), segment.Content());
    }

    private void Run(params string[] arguments) =>
        Cost.Of(
            [holdfast, .. arguments],
            new Dictionary<string, string>
            {
                ["HOLDFAST_PASSWORD_FILE"] = _password,
                ["XDG_CACHE_HOME"] = Path.Join(directory, "cache"),
            }
        );

    private sealed class Clock : TimeProvider
    {
        public DateTimeOffset Now { get; set; }

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
