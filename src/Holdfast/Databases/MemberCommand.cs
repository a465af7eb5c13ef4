using System.Text.Json;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Workers.Postgres;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database member</c>: the agent's work in a data directory, run as the database's account.</summary>
internal static class MemberCommand
{
    public static Verb Create() =>
        new Verb(
            "member",
            "Prepare the data directory of a replicated database (internal; started by the agent).",
            "holdfast database member"
        )
        {
            Hidden = true,
        }.Does(
            async (run, cancellationToken) =>
            {
                var json = run.Surroundings.Environment(MemberRequest.Variable)
                    ?? throw new HoldfastException(
                        ErrorKind.Invalid,
                        "database.internal-command",
                        "Only the agent runs 'holdfast database member'.",
                        "See: holdfast database --help"
                    );
                var request = JsonSerializer.Deserialize(json, MemberJson.Default.MemberRequest)!;
                var answer = await AnswerAsync(request, run.Surroundings.Time, cancellationToken);
                await run.Surroundings.Out.WriteLineAsync(
                    JsonSerializer.Serialize(answer, MemberJson.Default.MemberAnswer)
                );
            }
        );

    private static async Task<MemberAnswer> AnswerAsync(
        MemberRequest request,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var directory = new MemberStorage(request);
        try
        {
            await directory.LockAsync(time, cancellationToken);
            var lineage = await RunAsync(request, directory, time, cancellationToken);
            var (state, bin) = await directory.InspectAsync(cancellationToken);
            return new()
            {
                Directory = state,
                Bin = bin,
                Lineage = lineage,
            };
        }
        catch (HoldfastException failure)
        {
            return Failed(failure.Kind, failure.Code, failure.Message, failure.Hint);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            var code = failure is IOException ? "database.directory-failed" : MemberError.DirectoryDenied;
            var message = $"Cannot use the data directory '{request.Data}' on {request.Node}: {failure.Message}";
            var hint =
                $"Check the free space, and that '{Environment.UserName}' owns it and '{request.Data}{MemberRequest.SideSuffix}'.";
            return Failed(ErrorKind.Conflict, code, message, hint);
        }

        // What the step changed before it failed is reported too.
        MemberAnswer Failed(ErrorKind kind, string code, string message, string? hint) =>
            new() { Error = new(kind, code, string.Join(' ', directory.Notes.Prepend(message)), hint) };
    }

    private static async Task<Lineage?> RunAsync(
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
            case DirectoryStep.Inspect when directory.State is DataDirectoryState.Ready:
                directory.RemoveStaging(); // A clone was given up, and the old copy stays in use.
                break;
        }

        return null;
    }
}
