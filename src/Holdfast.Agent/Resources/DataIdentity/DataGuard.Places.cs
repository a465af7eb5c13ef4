using System.Collections.Immutable;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Upgrades;

namespace Holdfast.Agent.Resources.DataIdentity;

/// <content>Notices a program that used a disk of its role, and now keeps its data elsewhere (ADR 180).</content>
internal sealed partial class DataGuard
{
    /// <summary>Returns why a database that has just started must stop; null if it need not.</summary>
    public async Task<string?> FindStrayDatabaseAsync(
        RoleSpec role,
        ResourceSpec resource,
        CancellationToken cancellationToken
    ) =>
        HasPlaces(role, resource) && DataPlaces.IsDatabase(Find(View, role.Name, resource))
            ? await RecordPlacesAsync(
                role,
                resource,
                await ReadPlacesAsync(role, resource, cancellationToken),
                cancellationToken
            )
            : null;

    /// <summary>Records where an online program keeps its data. Returns only if it is a stray database.</summary>
    /// <param name="role">Gets the present declaration.</param>
    public async Task<string> WatchPlacesAsync(
        Func<RoleSpec> role,
        ResourceSpec resource,
        CancellationToken cancellationToken
    )
    {
        var (begun, wasWrong) = (time.GetTimestamp(), false);
        while (true)
        {
            if (HasPlaces(role(), resource) && await ReadPlacesAsync(role(), resource, cancellationToken) is { } found)
            {
                // Any other program may have a file open elsewhere for a moment.
                var record = Find(View, role().Name, resource);
                var isWrong = record?.Matches(found) == false;
                if (
                    (!isWrong || wasWrong || DataPlaces.IsDatabase(record))
                    && await RecordPlacesAsync(role(), resource, found, cancellationToken) is { } problem
                )
                    return problem;
                wasWrong = isWrong;
            }

            var isYoung = time.GetElapsedTime(begun) < Interval;
            await Task.Delay(isYoung || wasWrong ? UnsettledInterval : Interval, time, cancellationToken);
        }
    }

    public static bool IsProgram(ResourceSpec resource) =>
        ResourceData.KindByType.GetValueOrDefault(resource.Type) == DataKind.DataPlaces;

    private bool HasPlaces(RoleSpec role, ResourceSpec resource) =>
        IsProgram(resource)
        && DataPlaces.HasDisk(role)
        && (View.Settings?.Format ?? RecordFormat.First) >= DataPlaces.SinceFormat;

    private async Task<ImmutableArray<string>?> ReadPlacesAsync(
        RoleSpec role,
        ResourceSpec resource,
        CancellationToken cancellationToken
    )
    {
        var isDatabase = DataPlaces.IsDatabase(Find(View, role.Name, resource));
        try
        {
            // Storage can hang, and a stop must not wait for it.
            return await Task.Run(() => new DataPlaceReader(role, resource).Read(isDatabase), cancellationToken)
                .WaitAsync(cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Returns the problem of a stray database, or null.</summary>
    private async Task<string?> RecordPlacesAsync(
        RoleSpec role,
        ResourceSpec resource,
        ImmutableArray<string>? places,
        CancellationToken cancellationToken
    )
    {
        var view = View;
        var record = Find(view, role.Name, resource);
        if (places is not { } found || (record is null && !DataPlaces.UsesDisk(found)))
            return null;
        var next = record?.AfterCheck(node, found)
            ?? DataRecords.Expect(role.Name, resource, DataKind.DataPlaces, found);
        var storing = TryStoreAsync(view, role.Name, resource, next, CancellationToken.None);
        if (record is null || !DataPlaces.IsDatabase(record) || record.Matches(found))
        {
            await storing.WaitAsync(cancellationToken);
            return null;
        }

        // Clients can write to it, so its stop does not wait for the store.
        var problem = DataProblems.Describe(record, node, found);
        return $"Its data is elsewhere. {problem.Message} {problem.Hint}".TrimEnd('.');
    }
}
