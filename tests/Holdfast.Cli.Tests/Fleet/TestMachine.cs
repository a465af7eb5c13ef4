using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Scripts;

namespace Holdfast.Cli.Tests.Fleet;

/// <summary>A fleet machine in a temporary directory, with one of the three real clients.</summary>
internal sealed class TestMachine(FleetSite site, string client, string? name = null) : IDisposable
{
    private static readonly Lazy<string> ResticHash = new(() => Sha256(ClientDataAttribute.Restic));

    public TempDirectory Temp { get; } = new("hf fleet-");

    public string Name { get; } = name ?? $"m{Guid.NewGuid():N}"[..12];

    public string Home => Temp["home"];

    public string Data => Temp.CreateSubdirectory("data").FullName;

    public string Script => Temp[FleetScripts.ScriptName(client)!];

    public static string Sha256(string file) => Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file)));

    /// <summary>Returns an enrolled machine with one file in <see cref="Data"/>.</summary>
    public static async Task<TestMachine> EnrolledAsync(FleetSite site, string client, bool allow)
    {
        var machine = new TestMachine(site, client);
        File.WriteAllText(Path.Join(machine.Data, "file"), "data");
        await machine.EnrollAsync(allow);
        return machine;
    }

    /// <summary>Adds it on the server, saves its script and returns the token.</summary>
    public async Task<string> AddAsync(string? restic = null, string? hash = null)
    {
        string[] script =
            client == "holdfast"
                ? []
                :
                [
                    "--restic",
                    restic ?? ClientDataAttribute.Restic,
                    "--restic-sha256",
                    hash ?? ResticHash.Value,
                    "--out",
                    Script,
                ];
        var added = await site.AdminAsync([
            "add",
            Name,
            "--json",
            "--client",
            client,
            $"--replace={name is not null}",
            .. script,
        ]);
        return JsonElement.Parse(added).GetProperty("token").GetString()!;
    }

    public Task<ProcessResult> InstallAsync(string token, bool allow = false) =>
        RunAsync([
            .. client == "holdfast" ? (string[])["enroll", token] : ["install"],
            .. !allow ? []
            : client == "powershell" ? (string[])["-AllowCommands", "-AllowRestores"]
            : ["--allow-commands", "--allow-restores"],
        ]);

    public async Task EnrollAsync(bool allow = false) => (await InstallAsync(await AddAsync(), allow)).Succeeded();

    public Task<ProcessResult> UninstallAsync() => RunAsync(client == "holdfast" ? "leave" : "uninstall");

    public Task<ProcessResult> RunAsync(params string[] arguments) => TestProcess.RunAsync(StartInfo(arguments));

    public ProcessStartInfo StartInfo(params string[] arguments)
    {
        var installed = Path.Join(Home, FleetScripts.ScriptName(client));
        var script =
            client == "holdfast" ? ""
            : arguments[0] == "install" ? Script
            : installed;
        var start = client switch
        {
            "shell" => new ProcessStartInfo("dash", [script, .. arguments]),
            "powershell" => new(ClientDataAttribute.PowerShell, ["-NoProfile", "-File", script, .. arguments]),
            _ => new(ProductProgram.FileName, ProductProgram.Arguments(["fleet", .. arguments])),
        };
        start.WorkingDirectory = Temp.Path;
        start.Environment["PATH"] = $"{Temp["bin"]}:{start.Environment["PATH"]}";
        start.Environment["HOLDFAST_FLEET"] = Home;
        start.Environment["HOLDFAST_STATE"] = Temp["state"];
        start.Environment["HOLDFAST_RUN"] = Temp["run"];
        start.Environment["HOLDFAST_PASSWORD_FILE"] = start.Environment["RESTIC_PASSWORD_FILE"] = Temp[
            "of-another-vault"
        ];
        start.Environment["HOME"] = Temp.CreateSubdirectory("user").FullName;
        start.Environment["POWERSHELL_TELEMETRY_OPTOUT"] = "1";
        start.Environment["POWERSHELL_UPDATECHECK"] = "Off";
        return start;
    }

    /// <summary>Returns a job that backs up <see cref="Data"/>.</summary>
    public FleetJob Job(params (string Key, string Value)[] keys) =>
        new(
            Name,
            "policy",
            Name,
            null,
            "files",
            [Data],
            [],
            keys.Append((Key: "schedule", Value: "every 24h"))
                .ToDictionary(key => key.Key, key => PropertyValue.Of(key.Value)),
            new()
        );

    /// <summary>Makes a job due, and lets the client poll. Returns the run as the server recorded it.</summary>
    public async Task<FleetRun> BackUpAsync(FleetJob job)
    {
        await MakeDueAsync(job);
        return await PollAsync();
    }

    public async Task MakeDueAsync(FleetJob job)
    {
        await site.PutJobAsync(job);
        await site.AdminAsync("backup", Name);
    }

    public async Task<FleetRun> PollAsync()
    {
        var ran = await RunAsync("run");
        var runs = await RunsAsync();
        Assert.True(
            runs.Count > 0 && (ran.ExitCode == 0) == (runs[0].State == FleetRunState.Completed),
            $"{ran} {runs.ElementAtOrDefault(0)}"
        );
        return runs[0];
    }

    /// <summary>Returns its runs, newest first.</summary>
    public async Task<List<FleetRun>> RunsAsync() =>
        [
            .. (await site.Api.CallAsync(FleetApi.GetMachine.At(Name), default)).Runs.OrderByDescending(run =>
                run.Started
            ),
        ];

    public async Task<string> CompletedAsync(FleetRun run)
    {
        Assert.True(run.State == FleetRunState.Completed, $"{run}\n{await site.AdminAsync("log", Name)}");
        return run.Snapshot!;
    }

    public void Dispose() => Temp.Dispose();
}
