using System.Diagnostics;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Contracts.Http;

namespace Holdfast.Management.Tests.Service;

/// <summary>The product as a newcomer runs it: <c>holdfast dev</c> on a free port of this machine, with its console and API.</summary>
public sealed partial class DevService : IAsyncLifetime
{
    public const string AdminPassword = "correct horse battery";
    private readonly TempDirectory _directory = new("hfm");
    private TestProcess? _process;

    /// <summary>Gets variables that it has beside those of the tests.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>Gets whether the first sign-in is left to the test, which then has no <see cref="Admin"/> session.</summary>
    public bool IsUntouched { get; init; }

    /// <summary>Gets another way to start it on an address. <see cref="State"/> is then unused.</summary>
    public Func<string, ProcessStartInfo>? Command { get; init; }

    public string OneTimePassword { get; private set; } = "";

    public string State => _directory.Path;

    public Uri Address { get; private set; } = null!;

    /// <summary>Gets a client that is signed in as an administrator.</summary>
    public ApiClient Admin { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        var port = TestPorts.Reserve();
        Address = new Uri($"http://127.0.0.1:{port}/");
        var start =
            Command?.Invoke(Address.Authority)
            ?? new(Path.Combine(Root(), "dist", "holdfast"), ["dev", "--state", State, "--listen", Address.Authority]);
        foreach (var (name, value) in Variables) start.Environment[name] = value;
        _process = TestProcess.Start(start);
        OneTimePassword = (await Wait.ForValueAsync(() => Task.FromResult(PasswordOf(_process)), password => password is not null, "the one-time password"))!;
        Admin = new ApiClient(Address);
        await ServedAsync();
        if (!IsUntouched) await Admin.SignInAsync("admin", OneTimePassword, AdminPassword);
    }

    // On a busy machine the one node may lose its lease right after the start: the door says so with 503 until the service is back.
    private Task ServedAsync() => Wait.AssertAsync(async () =>
    {
        using var answer = await Admin.Http.GetAsync("health/service");
        Assert.True(answer.IsSuccessStatusCode, $"health/service returns {answer.StatusCode}:\n{_process!.Errors}");
    });

    public async Task DisposeAsync()
    {
        Admin?.Dispose();
        if (_process is { HasExited: false } process)
        {
            process.Signal(ProcessSignal.Interrupt);
            try
            {
                await process.WaitForExitAsync(TimeSpan.FromSeconds(60));
            }
            catch (TimeoutException)
            {
                // Disposal kills it.
            }
        }

        _process?.Dispose();
        _directory.Dispose();
    }

    /// <summary>A client with a token of some level, limited to some areas or to none.</summary>
    public async Task<ApiClient> WithTokenAsync(string level, params string[] areas)
    {
        var made = await Admin.PostAsync("tokens", new { name = string.Join('-', (string[])["test", level, .. areas]), level, expires = TimeProvider.System.GetUtcNow().AddDays(1), areas });
        var client = new ApiClient(Address);
        client.Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", made.GetProperty("token").GetString());
        return client;
    }

    /// <summary>A client of the agent's socket, or of the service's own, as this user's processes have it.</summary>
    public HttpClient OnSocket(string name) => new(UnixHttp.HandlerFor(Path.Combine(State, name))) { BaseAddress = new Uri("http://socket/") };

    /// <summary>A database, journal or log of the service that has a text in it; null when none has.</summary>
    public async Task<string?> FileWithAsync(string text)
    {
        // Not the others: a pipe would be waited for.
        foreach (var file in Directory.EnumerateFiles(State, "*", SearchOption.AllDirectories).Where(file => Path.GetExtension(file) is ".db" or ".db-wal" or ".jsonl" or ".log"))
        {
            try
            {
                if ((await File.ReadAllBytesAsync(file)).AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0) return file;
            }
            catch (IOException)
            {
                // Gone while it was looked at.
            }
        }

        return null;
    }

    public static string Root()
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "Holdfast.slnx"))) return folder.FullName;
        }

        throw new InvalidOperationException("The tests run outside of the repository.");
    }

    /// <summary>Returns null until the password has been printed, and fails if the start has failed.</summary>
    private static string? PasswordOf(TestProcess process)
    {
        var hasExited = process.HasExited;
        var said = $"\n{process.Output}\n{process.Errors}";
        if (PasswordPattern().Match(said) is { Success: true } match) return match.Groups[1].Value;
        Assert.False(hasExited || said.Contains("\nerror:", StringComparison.Ordinal), $"holdfast dev did not start:{said}");
        return null;
    }

    [GeneratedRegex("sign in as admin with ([a-z0-9-]+)")]
    private static partial Regex PasswordPattern();
}

[CollectionDefinition(Name)]
public sealed class DevCollection : ICollectionFixture<DevService>
{
    public const string Name = "dev";
}
