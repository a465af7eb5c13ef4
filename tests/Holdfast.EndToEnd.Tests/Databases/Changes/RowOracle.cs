using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases.Changes;

/// <summary>A plain record of the acknowledged rows, and of those in each node's data directory.</summary>
internal sealed class RowOracle(FourDatabaseNodes lab, DatabaseAdministrator admin)
{
    private const string ReadRows = "SELECT string_agg(id::text, ',' ORDER BY id) FROM orders";

    private ImmutableSortedSet<int> _inService = [];
    private int _written;

    public Dictionary<LabHost, ImmutableSortedSet<int>> Stored { get; } = [];

    /// <summary>Gets whether a forced promotion has abandoned a branch, whose copies may then be held.</summary>
    public bool HasForked { get; private set; }

    /// <summary>Commits a row, and waits until every member serves exactly the recorded rows.</summary>
    public async Task WriteAsync()
    {
        var id = (++_written).ToString(CultureInfo.InvariantCulture);
        var insert = $"INSERT INTO orders VALUES ({id}) ON CONFLICT (id) DO UPDATE SET id = excluded.id";
        await lab.UntilAsync(
            async () => (await admin.Database.TrySqlAsync(insert)).ExitCode == 0,
            "a commit is acknowledged"
        );
        _inService = _inService.Add(_written);
        foreach (var member in admin.Members)
        {
            await Safety.CheckAsync(() => admin.Database.UntilSqlAsync(ReadRows, string.Join(',', _inService), member));
            Stored[member] = _inService;
        }
    }

    /// <summary>The forced promotion of a node gives up the rows that it lacks.</summary>
    public void Force(LabHost node) => (_inService, HasForked) = (Stored[node], true);

    /// <summary>Whether a node has rows that the primary lacks. Only <c>database reinit</c> may remove them.</summary>
    public bool IsStranded(LabHost node) => Stored.TryGetValue(node, out var rows) && !rows.IsSubsetOf(_inService);

    public async Task CheckServiceAsync()
    {
        var served = "";
        await lab.UntilAsync(
            async () =>
            {
                var result = await admin.Database.TrySqlAsync(ReadRows);
                served = result.Output.Trim();
                return result.ExitCode == 0;
            },
            "the database answers"
        );
        Safety.Check(() => Assert.Equal(string.Join(',', _inService), served));
    }

    /// <summary>A held member must still have its rows.</summary>
    public Task CheckHeldAsync(LabHost node) =>
        Safety.CheckAsync(async () =>
            Assert.Equal(string.Join(',', Stored[node]), await admin.LocalSqlAsync(node, ReadRows))
        );
}
