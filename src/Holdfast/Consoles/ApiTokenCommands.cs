using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Access;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Users;

namespace Holdfast.Cli.Consoles;

/// <summary><c>holdfast token …</c></summary>
internal static class ApiTokenCommands
{
    private static readonly TimeSpan LongestLifetime = TimeSpan.FromDays(3650);

    public static VerbGroup Create() =>
        new(
            "token",
            "Create, list, transfer and revoke API tokens.",
            "holdfast token create ci --level operator",
            "holdfast token list"
        )
        {
            Add(),
            List(),
            Transfer(),
            Revoke(),
        };

    private static Verb Add()
    {
        var name = new Argument<string>("NAME") { Description = "What the token is for. The audit log shows it." };
        var level = new Option<string>("--level")
        {
            Description = "Access level: viewer, operator or admin.",
            HelpName = "LEVEL",
            DefaultValueFactory = _ => "viewer",
        };
        level.AcceptOnlyFromAmong("viewer", "operator", "admin");
        var lifetime = new DurationOption(
            "--lifetime",
            "Time until it expires, up to the setting sessions.longestTokenDays.",
            TimeSpan.FromDays(90)
        );
        var areas = Arguments.List("--areas", $"Limit it to API areas: {string.Join(", ", ApiArea.Names)}.", "AREAS");
        return new Verb(
            "create",
            "Create an API token and print it. It is shown only once.",
            "holdfast token create ci --level operator --lifetime 30d",
            "holdfast token create prometheus --areas metrics --json"
        )
        {
            name,
            level,
            lifetime,
            areas,
        }.Does(
            async (run, cancellationToken) =>
            {
                if (run.Get(lifetime) <= TimeSpan.Zero || run.Get(lifetime) > LongestLifetime)
                    throw new UsageException("lifetime", "--lifetime is out of range.", "Choose from 1s to 3650d.");

                // An empty variable in a script must not produce an unlimited token.
                if (run.Has(areas) && run.Get(areas).Length == 0)
                    throw new UsageException("areas", "--areas is empty.", "Omit it to allow all areas.");
                var request = new TokenAsked(
                    run.Get(name),
                    Enum.Parse<AccessLevel>(run.Get(level), ignoreCase: true),
                    run.Has(lifetime) ? run.Surroundings.Time.GetUtcNow() + run.Get(lifetime) : null,
                    run.Get(areas)
                );
                var made = await run.Agent.CallAsync(UserApi.CreateToken, request, cancellationToken);
                run.Report.Result(made, _ => WriteCreated(run, made));
            }
        );
    }

    // Only the token goes to standard output, so that a script can capture it.
    private static void WriteCreated(Invocation run, TokenMade made)
    {
        run.Report.Line(made.Token);
        if (!run.Report.Quiet)
            run.Surroundings.Error.WriteLine(
                $"Token {made.Info.Name} ({made.Info.Id}) has {Phrases.Word(made.Info.Level)} access until "
                    + $"{Phrases.Instant(made.Info.Expires)}. It will not be shown again."
            );
    }

    private static Verb List() =>
        new Verb("list", "List API tokens with their level, expiry and last use.", "holdfast token list").Does(
            (run, cancellationToken) => run.ShowAsync(UserApi.ListTokens, all => Write(run, all), cancellationToken)
        );

    private static void Write(Invocation run, IReadOnlyList<TokenInfo> tokens)
    {
        if (tokens.Count == 0)
        {
            run.Report.Line("No API tokens. Create one: holdfast token create NAME");
            return;
        }

        var now = run.Surroundings.Time.GetUtcNow();
        var table = new TextTable("ID", "NAME", "LEVEL", "AREAS", "EXPIRES", "LAST USED", "OWNER");
        foreach (var token in tokens)
            table.Row(
                token.Id,
                token.Name,
                Phrases.Word(token.Level),
                token.Areas is { Count: > 0 } areas ? string.Join(",", areas) : "all",
                token.Expires <= now ? "expired" : Phrases.Instant(token.Expires),
                token.LastUsed is { } used ? Phrases.Instant(used) : Phrases.Nothing,
                token.By
            );
        table.Write(run.Report.Out, run.Report.Palette, run.Report.Width);
    }

    private static Argument<string> Token() =>
        new("TOKEN") { Description = "The token's ID, or its name if that is unique." };

    private static Verb Transfer()
    {
        var (token, user) = (
            Token(),
            Arguments.Text("--to", "The new owner, a local user. The default is you.", "USER")
        );
        return new Verb(
            "transfer",
            "Give an API token to another owner, so that it outlasts its present owner's access.",
            "holdfast token transfer ci --to anna"
        )
        {
            token,
            user,
        }.Does(
            async (run, cancellationToken) =>
            {
                var found = Find(await run.Agent.CallAsync(UserApi.ListTokens, cancellationToken), run.Get(token));
                var call = UserApi.TransferToken.At(found.Id);
                run.Report.Done(await run.Agent.CallAsync(call, new TokenTransfer(run.Get(user)), cancellationToken));
            }
        );
    }

    private static Verb Revoke()
    {
        var token = Token();
        var yes = Confirmation.Option();
        return new Verb(
            "revoke",
            "Revoke an API token. Its clients lose access immediately.",
            "holdfast token revoke ci"
        )
        {
            token,
            yes,
        }
            .Destructive()
            .Does(
                async (run, cancellationToken) =>
                {
                    var found = Find(await run.Agent.CallAsync(UserApi.ListTokens, cancellationToken), run.Get(token));
                    if (run.IsDryRun)
                    {
                        DryRun.Show(
                            run,
                            $"Would revoke {Phrases.Word(found.Level)} token {found.Name} ({found.Id}), "
                                + $"owned by {found.By}."
                        );
                        return;
                    }

                    Confirmation.Ask(run, yes, $"Revoke token {found.Name} ({found.Id})?");
                    run.Report.Done(await run.Agent.CallAsync(UserApi.RevokeToken.At(found.Id), cancellationToken));
                }
            );
    }

    private static TokenInfo Find(IReadOnlyList<TokenInfo> tokens, string text) =>
        tokens.FirstOrDefault(token => token.Id == text)
        ?? tokens.Where(token => token.Name == text).ToList() switch
        {
            [var only] => only,
            [] => throw new HoldfastException(
                ErrorKind.NotFound,
                "token.not-found",
                $"Token {text} does not exist.",
                "List tokens with 'holdfast token list'."
            ),
            var several => throw new HoldfastException(
                ErrorKind.Conflict,
                "token.ambiguous",
                $"{several.Count} tokens are named {text}.",
                $"Give one ID: {string.Join(", ", several.Select(token => token.Id))}."
            ),
        };
}
