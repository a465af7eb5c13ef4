using System.Text.Json;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Workers.Postgres;

namespace Holdfast.Cli.Databases;

/// <summary><c>holdfast database member</c>: the released form of <see cref="MemberHelpers.Step"/>.</summary>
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
        CancellationToken stop
    )
    {
        try
        {
            return await MemberSteps.RunAsync(request, time, stop);
        }
        catch (HoldfastException error)
        {
            return new() { Error = new(error.Kind, error.Code, error.Message, error.Hint) };
        }
    }
}
