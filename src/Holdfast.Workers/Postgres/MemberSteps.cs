using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Workers.Postgres;

/// <summary>Runs one step in a member's data directory, and inspects the result.</summary>
internal static class MemberSteps
{
    public static HelperHandler[] Handlers() =>
        [MemberHelpers.Step.HandledBy((request, context, stop) => RunAsync(request, context.Time, stop))];

    public static async Task<MemberAnswer> RunAsync(
        MemberRequest request,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var directory = new MemberStorage(request);
        try
        {
            await directory.LockAsync(time, cancellationToken);
            KeptCopies.FinishExchange(directory);
            var upgraded = request.Step switch
            {
                DirectoryStep.Upgrade => await new PgUpgrade(request, directory).RunAsync(cancellationToken),
                DirectoryStep.KeepRestore => await new SideRestore(request, directory).KeepAsync(cancellationToken),
                _ => null,
            };
            var lineage = await PerformAsync(request, directory, time, cancellationToken);

            // The next request names the programs of the other version.
            if (request.Step is DirectoryStep.Exchange)
                return new()
                {
                    Directory = new() { State = directory.State, Notes = [.. directory.Notes] },
                };
            var (state, bin) = await directory.InspectAsync(cancellationToken);
            return new()
            {
                Directory = state,
                Bin = bin,
                Lineage = lineage,
                Upgraded = upgraded,
            };
        }
        catch (HoldfastException failure)
        {
            throw Failed(failure.Kind, failure.Code, failure.Message, failure.Hint);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            var code = failure is IOException ? "database.directory-failed" : MemberError.DirectoryDenied;
            var message = $"Cannot use the data directory '{request.Data}' on {request.Node}: {failure.Message}";
            var hint =
                $"Check the free space, and that '{Environment.UserName}' owns it and '{request.Data}{MemberRequest.SideSuffix}'.";
            throw Failed(ErrorKind.Conflict, code, message, hint);
        }

        // What the step changed before it failed is reported too.
        HoldfastException Failed(ErrorKind kind, string code, string message, string? hint) =>
            new(kind, code, string.Join(' ', directory.Notes.Prepend(message)), hint);
    }

    private static async Task<Lineage?> PerformAsync(
        MemberRequest request,
        MemberStorage directory,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var rejoin = new Rejoin(request, directory, time);
        switch (request.Step)
        {
            case DirectoryStep.Compare:
                return await rejoin.CompareAsync(cancellationToken);
            case DirectoryStep.Rewind:
                return await rejoin.RewindAsync(cancellationToken);
            case DirectoryStep.Stage when request.Source is null:
                new Initialization(request, directory).Stage();
                break;
            case DirectoryStep.Stage:
                await new Cloning(request, directory, rejoin).StageAsync(cancellationToken);
                break;
            case DirectoryStep.Clone:
                await new Cloning(request, directory, rejoin).RunAsync(cancellationToken);
                break;
            case DirectoryStep.Initialize:
                await new Initialization(request, directory).RunAsync(cancellationToken);
                break;
            case DirectoryStep.Adopt:
                await new Adoption(request, directory).RunAsync(cancellationToken);
                break;
            case DirectoryStep.CheckUpgrade:
                await new PgUpgrade(request, directory).CheckAsync(cancellationToken);
                break;
            case DirectoryStep.Exchange:
                KeptCopies.Exchange(directory, request.KeptCopyId);
                break;
            case DirectoryStep.StageRestore:
                new SideRestore(request, directory).Stage();
                break;
            case DirectoryStep.DiscardRestore:
                new SideRestore(request, directory).Discard();
                break;
            case DirectoryStep.Expire:
                DivergedWalStore.Expire(directory, request.ExpireBefore!.Value, time);
                break;
            case DirectoryStep.Inspect when directory.State is DataDirectoryState.Ready:
                directory.RemoveStaging(); // A clone was given up, and the old copy stays in use.
                break;
        }

        return null;
    }
}
