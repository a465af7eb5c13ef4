using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Tests.Support;

namespace Holdfast.Sync.Tests.Endpoints;

/// <summary>Calls endpoints directly, as a session would.</summary>
internal static class EndpointDriver
{
    public static OpenRequest Request { get; } = new() { SyncId = "test", Writable = true };

    public static async Task<LocalEndpoint> ScanAsync(this LocalEndpoint endpoint, OpenRequest? request = null)
    {
        await endpoint.OpenAsync(request ?? Request, default);
        await endpoint.RefreshAsync(null, default);
        return endpoint;
    }

    public static async Task<SyncEntry> GetAsync(this LocalEndpoint endpoint, string path) =>
        (await endpoint.LookupAsync([SyncPath.Parse(path)], default))[0];

    public static async Task<OperationResult> ApplyAsync(
        this LocalEndpoint endpoint,
        SyncOperation operation,
        IAsyncEnumerable<ContentBlock>? content = null
    ) => (await endpoint.ApplyAsync([operation], content, default))[0];

    public static SyncOperation Operation(OperationKind kind, SyncEntry entry, long expected = 0) =>
        new()
        {
            Kind = kind,
            Entry = entry,
            ExpectedSequence = expected,
        };

    /// <summary>Sends one file as a delta. Each block passes the callback first.</summary>
    public static async Task<OperationResult> SendAsync(
        this LocalEndpoint from,
        LocalEndpoint to,
        string path,
        Action<ContentBlock>? onBlock = null
    )
    {
        var entry = await from.GetAsync(path);
        var signature = (await to.SignAsync([entry], default))[0];
        return await to.ApplyAsync(Operation(OperationKind.Write, entry, (await to.GetAsync(path)).Sequence), Relay());

        async IAsyncEnumerable<ContentBlock> Relay()
        {
            await foreach (var block in from.ReadContentAsync([new(entry.Reference, signature)], default))
            {
                onBlock?.Invoke(block);
                yield return block;
            }
        }
    }

    public static async Task<List<KeptVersion>> VersionsAsync(this TestTree tree, VersionQuery? query = null)
    {
        await using var endpoint = tree.Connect();
        return
        [
            .. (await endpoint.ListVersionsAsync(query ?? new(), default).ToListAsync()).SelectMany(page =>
                page.Versions
            ),
        ];
    }

    public static string[] Partials(this TestTree tree) =>
        Directory.GetFileSystemEntries(tree[".holdfast/sync/test/partial"]);

    public static async Task RefusedAsync(string code, Func<Task> call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<HoldfastException>(call)).Code);
}
