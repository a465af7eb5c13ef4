using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Jobs;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Workers.Tests.Support;
using Holdfast.Workers.Vaults;

namespace Holdfast.Reliability.Tests.Programs;

/// <summary>A source directory and two vaults, on which the real workers run in this process.</summary>
internal sealed class JobSite : IDisposable
{
    private static readonly Dictionary<string, string> Keep = new() { ["last"] = "4" };

    private readonly TempDirectory _scratch = new();
    private readonly Dictionary<string, long> _readUntil = [];
    private int _runs;

    public string Source => _scratch["source"];

    public string Near => _scratch["near"];

    public string Far => _scratch["far"];

    public string PasswordFile => _scratch["password"];

    public int Day { get; set; } = 1;

    public TimeProvider Time => new ClockAhead(TimeSpan.FromDays(Day));

    /// <param name="how">delete, truncate or corrupt.</param>
    public static void Damage(string file, string how, Random random)
    {
        var content = File.ReadAllBytes(file);
        var at = random.Next(content.Length);
        content[at] ^= 1;
        File.Delete(file);
        if (how != "delete")
            File.WriteAllBytes(file, how == "truncate" ? content[..at] : content);
    }

    public async Task InitAsync()
    {
        Directory.CreateDirectory(Source);
        await File.WriteAllTextAsync(PasswordFile, Tools.Password);
        await new VaultFolder(Near).InitAsync();
        await new VaultFolder(Far).InitAsync(await new VaultFolder(Near).PolynomialAsync()); // As 'vault create' does.
    }

    public string AddFile(string name, Random random)
    {
        var (path, content) = (Path.Join(Source, name), new byte[random.Next(100_000, 200_000)]);
        random.NextBytes(content);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
        return path;
    }

    public async Task<string> BackUpAsync() => (await SucceedAsync("backup", Near, ("paths", Source))).Snapshot!;

    public Task CopyAsync() => SucceedAsync("copy", Far, ("from-vault", Near), ("from-password-file", PasswordFile));

    /// <summary>Copies as a policy's job does, by the rules of <see cref="PruneAsync"/>.</summary>
    public Task CopyByPolicyAsync() =>
        SucceedAsync(
            "copy",
            Far,
            ("from-vault", Near),
            ("from-password-file", PasswordFile),
            ("policy", "gold"),
            ("from-host", "backup")
        );

    public async Task PruneAsync(string vault)
    {
        var job = new PruneJob(new(vault, PasswordFile), Keep, Delay: "0s");
        var result = await RunAsync(job.Write().Properties);
        Assert.True(result.Completed, result.Reason);
    }

    public async Task<WorkerMessage.Result> CheckAsync(string vault, bool readsAll = false, string? healFrom = null)
    {
        var job = new CheckJob(new(vault, PasswordFile), readsAll ? "100%" : null)
        {
            ReadPeriod = readsAll ? null : "30d",
            HealFrom = healFrom is null ? [] : [new(healFrom, PasswordFile)],
        };
        var result = await RunAsync(job.Write().Properties, _readUntil.TryGetValue(vault, out var last) ? last : null);
        Assert.True(result.Figures?.ContainsKey(CheckJob.ErrorsFigure), result.Reason);
        if (result.Figures!.TryGetValue(CheckJob.ReadUntilFigure, out var until))
            _readUntil[vault] = until;
        return result;
    }

    /// <returns>The digest of the restored source.</returns>
    public async Task<string> RestoreAsync(string vault, string snapshot)
    {
        using var target = new TempDirectory();
        await SucceedAsync("restore", vault, ("snapshot", snapshot), ("target", target.Path));
        return SourceTree.DigestOf(target.Path + Source);
    }

    /// <summary>Lists a vault as the management service has it listed.</summary>
    public async Task<CatalogPage> ListAsync(string location)
    {
        await using var backend = new DirectoryBackend(location);
        using var password = new VaultPassword(Tools.Password);
        await using var vault = await VaultRepository.OpenAsync(backend, password, default);
        return await VaultListings.ReadCatalogPageAsync(vault, new([]), (_, _) => { }, Time, default);
    }

    public async Task<WorkerMessage.Result> SucceedAsync(string kind, string vault, params (string, string)[] keys)
    {
        (string Key, string Text)[] all = [("run", kind), ("vault", vault), ("password-file", PasswordFile), .. keys];
        var result = await RunAsync(all.ToDictionary(one => one.Key, one => PropertyValue.Of(one.Text)));
        Assert.True(result.Completed, $"{kind} on day {Day}: {result.Reason}");
        return result;
    }

    public void Dispose() => _scratch.Dispose();

    private Task<WorkerMessage.Result> RunAsync(IReadOnlyDictionary<string, PropertyValue> keys, long? readUntil = null)
    {
        WorkerAssignment assignment = new()
        {
            Job = keys["run"].Text!,
            Run = $"run-{++_runs}",
            Due = Time.GetUtcNow(),
            Attempt = 1,
            Epoch = "1.1",
            Node = "a",
            Cluster = "1",
            ReadUntil = readUntil,
            Claims = keys.ContainsKey("policy") ? [new("gold", "backup") { Keep = Keep }] : null,
            Properties = keys.ToImmutableSortedDictionary().Add("key-cache", PropertyValue.Of("off")),
        };
        return new WorkerInProcess(
            assignment.Job,
            assignment,
            name => new(name, Granted: true),
            time: Time
        ).ResultAsync();
    }
}
