using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Users;
using Holdfast.Management.People;

namespace Holdfast.Cli.Consoles;

/// <summary><c>holdfast user …</c></summary>
internal static class UserCommands
{
    public static VerbGroup Create() =>
        new("user", "Add, list and delete the users of the console.", "holdfast user add anna")
        {
            Add(),
            List(),
            Delete(),
        };

    public static void Write(IReadOnlyList<PersonInfo> users, Report report)
    {
        var table = new TextTable("USER", "LEVEL", "STATE", "SECOND FACTOR");
        foreach (var user in users)
        {
            var state = user.Disabled ? "disabled" : "active";
            table.Row(user.Name, Phrases.Word(user.Level), state, user.SecondFactor ? "yes" : "no");
        }
        table.Write(report.Out, report.Palette, report.Width);
    }

    private static Verb List() =>
        new Verb("list", "List the users.", "holdfast user list").Does(
            (run, stop) => run.ShowAsync(UserApi.List, users => Write(users, run.Report), stop)
        );

    private static Verb Add()
    {
        var (name, level) = (Name(), ConsoleCommands.Level());
        return new Verb("add", "Add a user with a one-time password.", "holdfast user add anna") { name, level }.Does(
            async (run, stop) =>
            {
                var users = await run.Agent.CallAsync(UserApi.List, stop);
                var hint = $"To reset the password, run 'holdfast console password {run.Get(name)}'.";
                if (users.Any(user => user.Name.Equals(run.Get(name), StringComparison.OrdinalIgnoreCase)))
                    throw new HoldfastException(ErrorKind.Conflict, "user.exists", "That user already exists.", hint);
                await ConsoleCommands.IssuePasswordAsync(run, run.Get(name), run.Get(level), stop);
            }
        );
    }

    private static Verb Delete()
    {
        var (name, yes) = (Name(), Confirmation.Option());
        return new Verb("delete", "Delete a local user and revoke their API tokens.", "holdfast user delete anna")
        {
            name,
            yes,
        }
            .Destructive(
                async (run, stop) =>
                    (await run.Agent.CallAsync(UserApi.List, stop)).Any(user => user.Name == NameOf(run))
                        ? [$"Would delete user {NameOf(run)} and end their sessions.{await TokensAsync(run, stop)}"]
                        : throw new HoldfastException(
                            ErrorKind.NotFound,
                            "person.not-found",
                            $"User {NameOf(run)} does not exist.",
                            "See 'holdfast user list'."
                        )
            )
            .Does(
                async (run, stop) =>
                {
                    Confirmation.Ask(run, yes, $"Delete user {NameOf(run)}?{await TokensAsync(run, stop)}");
                    run.Report.Done(await run.Agent.CallAsync(UserApi.Delete.At(NameOf(run)), stop));
                }
            );

        string NameOf(Invocation run) => UserName.Normalize(run.Get(name));

        async Task<string> TokensAsync(Invocation run, CancellationToken stop) =>
            (await run.Agent.CallAsync(UserApi.ListTokens, stop)).Where(token => token.By == NameOf(run)).ToList()
                is [_, ..] tokens
                ? $" That revokes their API tokens: {string.Join(", ", tokens.Select(token => token.Name))}. "
                    + "To keep one, first run 'holdfast token transfer'."
                : "";
    }

    private static Argument<string> Name() => new("NAME") { Description = "The user name." };
}
