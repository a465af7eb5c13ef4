using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts;
using Holdfast.Contracts.Secrets;

namespace Holdfast.Cli.Secrets;

/// <summary><c>holdfast secret …</c></summary>
internal static class SecretCommands
{
    public static VerbGroup Create() =>
        new(
            "secret",
            "Manage the sealed secrets that environment variables refer to.",
            "holdfast secret set shop-db",
            "holdfast secret list"
        )
        {
            List(),
            Set(),
            Delete(),
        };

    private static Argument<string> Name() => new("NAME") { Description = "The secret's name." };

    private static Verb List() =>
        new Verb("list", "List the secrets and the roles and jobs that use them.", "holdfast secret list").Does(
            (run, cancellationToken) =>
                run.ShowAsync(SecretApi.List, list => Write(list, run.Report), cancellationToken)
        );

    private static Verb Set()
    {
        var name = Name();
        return new Verb(
            "set",
            "Save or replace a secret. The value is read from a prompt, or from standard input without its last line break.",
            "holdfast secret set shop-db"
        )
        {
            name,
        }
            .Destructive((run, stop) => CredentialPreviews.SetSecretAsync(run.Agent, run.Get(name), stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    var value = new SecretValue(await ReadValueAsync(run, run.Get(name), cancellationToken));
                    run.Report.Done(
                        await run.Agent.CallAsync(SecretApi.Put.At(run.Get(name)), value, cancellationToken)
                    );
                }
            );
    }

    private static Verb Delete()
    {
        var name = Name();
        var yes = Confirmation.Option();
        return new Verb("delete", "Delete a secret that no role or job uses.", "holdfast secret delete shop-db")
        {
            name,
            yes,
        }
            .Destructive((run, stop) => CredentialPreviews.DeleteSecretAsync(run.Agent, run.Get(name), stop))
            .Does(
                async (run, cancellationToken) =>
                {
                    Confirmation.Ask(run, yes, $"Delete secret {run.Get(name)}?");
                    run.Report.Done(await run.Agent.CallAsync(SecretApi.Delete.At(run.Get(name)), cancellationToken));
                }
            );
    }

    private static async Task<string> ReadValueAsync(Invocation run, string name, CancellationToken cancellationToken)
    {
        if (await SecretPrompt.AskTextAsync(run, $"Value of secret {name}: ", cancellationToken) is { } typed)
            return typed;

        // Enough for the node to see that a longer value exceeds the limit.
        var buffer = new char[SecretValue.MaxBytes + 3];
        var text = new string(buffer, 0, await run.Surroundings.In.ReadBlockAsync(buffer, cancellationToken));
        if (text.Contains('\uFFFD', StringComparison.Ordinal))
            throw new UsageException(
                "secret",
                $"The value of secret {name} is not UTF-8 text.",
                "Encode it as base64."
            );
        return text.EndsWith("\r\n", StringComparison.Ordinal) ? text[..^2]
            : text.EndsWith('\n') ? text[..^1]
            : text;
    }

    private static void Write(SecretList list, Report report)
    {
        if (list.Secrets.Count == 0)
        {
            report.Line("No secrets. Create one with 'holdfast secret set NAME'.");
            return;
        }

        var table = new TextTable("NAME", "USED BY");
        foreach (var secret in list.Secrets)
            table.Row(secret.Name, secret.UsedBy.Count == 0 ? "-" : string.Join(", ", secret.UsedBy));
        table.Write(report.Out, report.Palette, report.Width);
    }
}
