using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json.Nodes;

namespace Holdfast.Bench.Vault;

/// <summary><c>holdfast dev</c>, and what a request to its REST API costs.</summary>
internal sealed class TrialCluster : IDisposable
{
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    private readonly string _program;
    private readonly DirectoryInfo _state = Directory.CreateTempSubdirectory(); // Socket paths must be short.
    private readonly Process _process;
    private readonly HttpClient _http;

    public TrialCluster(string program)
    {
        _program = program;
        var address = RestServer.FreeAddress();
        _http = new() { BaseAddress = new($"http://{address}/api/v1/"), Timeout = Limit };
        _process = Start("dev", "--state", _state.FullName, "--listen", $"{address}");
        _process.BeginOutputReadLine();
    }

    public Uri Address => new(_http.BaseAddress!, "/");

    public void SignIn()
    {
        WaitFor("session/options", _ => true);
        var token = JsonNode.Parse(Command("token", "create", "bench", "--level", "admin", "--json"))!["token"];
        _http.DefaultRequestHeaders.Authorization = new("Bearer", (string?)token);
    }

    public string Command(params string[] arguments)
    {
        using var command = Start(arguments);
        var output = command.StandardOutput.ReadToEnd();
        command.WaitForExit();
        return command.ExitCode == 0 ? output : throw new InvalidOperationException($"{arguments[0]} failed: {output}");
    }

    public void Apply(string yaml)
    {
        var file = Path.Join(_state.FullName, "applied.yaml");
        File.WriteAllText(file, yaml);
        Command("apply", "-f", file);
    }

    /// <summary>Registers an <see cref="AgedVault"/> with a job for each item, and waits for its catalog.</summary>
    public void AddAgedVault(string name, string vault, string passwordFile, int snapshots)
    {
        var jobs = Enumerable
            .Range(0, AgedVault.Items)
            .Select(item =>
                $"kind: Job\nname: job-{item}\nrun: backup\nschedule: on-demand\nuser: {Environment.UserName}\n"
                + $"vault: {vault}\npassword-file: {passwordFile}\npaths: [/items/{item}]"
            );
        Command("vault", "set", name, $"location={vault}", $"passwordFile={passwordFile}");
        foreach (var batch in jobs.Chunk(50))
            Apply(string.Join("\n---\n", batch));

        WaitFor("vaults", vaults => (int?)vaults[0]?["snapshots"] >= snapshots);
        WaitFor("overview", overview => (int?)overview["coverage"]?["items"] >= AgedVault.Items);
    }

    public void WaitFor(string route, Func<JsonNode, bool> condition)
    {
        var started = Stopwatch.GetTimestamp();
        var answer = "";
        while (Stopwatch.GetElapsedTime(started) < Limit && !_process.WaitForExit(1000))
        {
            try
            {
                answer = _http.GetStringAsync(route).GetAwaiter().GetResult();
                if (condition(JsonNode.Parse(answer)!))
                    return;
            }
            catch (HttpRequestException error)
            {
                answer = error.Message;
            }
        }

        throw new TimeoutException($"{route} never gave the expected answer: {answer}");
    }

    /// <returns>The CPU time of all the cluster's processes, and the peak memory of any that it started.</returns>
    public Cost Measure(string route)
    {
        var before = ProcessUsage.OfTree(_process.Id);
        var started = Stopwatch.GetTimestamp();
        var request = _http.GetStringAsync(route);
        var peak = 0.0;
        while (!request.Wait(20))
        {
            foreach (var helper in ProcessUsage.OfTree(_process.Id).ExceptBy(before.Select(p => p.Id), p => p.Id))
                peak = Math.Max(peak, helper.ResidentMegabytes);
        }

        var wall = Stopwatch.GetElapsedTime(started).TotalSeconds;
        return new(wall, ProcessUsage.OfTree(_process.Id).Sum(p => p.Cpu) - before.Sum(p => p.Cpu), peak);
    }

    public double AgentPeakMegabytes()
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Connect(new UnixDomainSocketEndPoint(Path.Join(_state.FullName, "agent.sock")));
        Span<byte> credentials = stackalloc byte[12];
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        using var agent = Process.GetProcessById(BitConverter.ToInt32(credentials));
        return agent.PeakWorkingSet64 / 1048576.0;
    }

    public void Dispose()
    {
        Process.Start("kill", ["-TERM", $"{_process.Id}"]).Dispose();
        _process.WaitForExit();
        _process.Dispose();
        _http.Dispose();
        _state.Delete(recursive: true);
    }

    private Process Start(params string[] arguments) =>
        Process.Start(
            new ProcessStartInfo(_program, arguments)
            {
                RedirectStandardOutput = true,
                Environment = { ["HOLDFAST_RUN"] = _state.FullName },
            }
        )!;
}
