using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;

namespace Holdfast.EndToEnd.Tests.Syncs;

/// <summary>A sync in a lab cluster. Disposing it deletes it, which <c>ReadyAsync</c> does not.</summary>
internal sealed class LabSync(ClusterFixture lab, string name) : IAsyncDisposable
{
    /// <summary>Gets the host that is asked. A test must not take it away.</summary>
    public LabHost Asked => lab["a"];

    /// <summary>Reads a host's file without starting a process there; null if it is missing.</summary>
    public static string? Read(LabHost host, string path)
    {
        try
        {
            return File.ReadAllText(Outside(host, path)).TrimEnd('\n');
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>The path under which this process sees a host's file.</summary>
    public static string Outside(LabHost host, string path) => $"/proc/{host.InitId}/root{path}";

    public static JsonElement Endpoint(JsonElement sync, string endpoint) =>
        sync.GetProperty("endpoints").EnumerateArray().Single(item => item.Text("name") == endpoint);

    /// <summary>An endpoint's directory in the lab's shared folder, which survives a power-off.</summary>
    public string Folder(string endpoint) => $"/opt/beats/{name}/{endpoint}";

    public string Document(string settings) => $"kind: Sync\nname: {name}\n{settings}";

    public Task ApplyAsync(string settings) => lab.Cluster.ApplyAsync(Asked, Document(settings));

    public Task<string> CommandAsync(string verb, params string[] arguments) =>
        lab.Cluster.CommandAsync(Asked, ["sync", verb, name, .. arguments]);

    public Task<JsonElement> QueryAsync(string verb, params string[] arguments) =>
        lab.Cluster.QueryAsync(Asked, ["sync", verb, name, .. arguments]);

    /// <summary>Waits until the sync's status matches, and returns it.</summary>
    public async Task<JsonElement> StatusAsync(Func<JsonElement, bool> matches, string what)
    {
        JsonElement? status = null;
        await UntilAsync(
            async () =>
                (status = (await Asked.LookAsync($"syncs/{name}"))?.GetProperty("sync")) is { } sync && matches(sync),
            what
        );
        return status!.Value;
    }

    public Task<JsonElement> StateAsync(string state) =>
        StatusAsync(sync => sync.Text("state") == state, $"the sync is {state}");

    public Task ArrivesAsync(LabHost host, string path, string? content) =>
        Safety.CheckAsync(() =>
            UntilAsync(
                () => Task.FromResult(Read(host, path) == content),
                $"{path} on {host.Name} is {content ?? "gone"}"
            )
        );

    /// <summary>Waits for a condition. A failure shows the sync's status and logs.</summary>
    public async Task UntilAsync(Func<Task<bool>> condition, string what)
    {
        try
        {
            await lab.UntilAsync(condition, what);
        }
        catch (TimeoutException timeout)
        {
            var logs = await Task.WhenAll(
                lab.Lab.Hosts.Where(host => host.IsOn)
                    .Select(host =>
                        host.ShellAsync($"tail -v -n 20 /var/lib/holdfast/log/*{name}* 2>/dev/null || true")
                    )
            );
            var status = await Asked.LookAsync($"syncs/{name}");
            throw new TimeoutException($"{what}\n{status}\n{string.Concat(logs)}\n{timeout.Message}");
        }
    }

    public async ValueTask DisposeAsync() =>
        await lab.UntilAsync(() => Asked.DeleteAsync($"syncs/{name}"), $"sync {name} is deleted");
}
