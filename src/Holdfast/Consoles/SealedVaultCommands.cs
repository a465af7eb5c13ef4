using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Settings;

namespace Holdfast.Cli.Consoles;

/// <summary>The commands for vaults whose password is sealed in the cluster.</summary>
internal static class SealedVaultCommands
{
    public static Verb Create()
    {
        var (name, settings) = (KnownVaultCommands.Name(), KnownVaultCommands.Settings());
        return new Verb(
            "create",
            "Create and register a vault. By default, its password is generated and sealed in the cluster.",
            "holdfast vault create office location=/srv/vault",
            "holdfast vault create offsite location=rest:https://vault.example.org:8000/office user=office password=-"
        )
        {
            name,
            settings,
        }.Does(
            async (run, cancellationToken) =>
            {
                var (vault, given) = (run.Get(name), run.Get(settings));
                var (password, vaultPassword) = await KnownVaultCommands.PasswordsAsync(
                    run,
                    vault,
                    given,
                    cancellationToken
                );
                var put = KnownVaultEdit.Changed(null, given, password, vaultPassword, create: true);
                run.Report.Done(await run.Agent.CallAsync(VaultApi.Put.At(vault), put, cancellationToken));
                if (put.PasswordFile is null)
                    ShowNextStep(run, vault);
            }
        );
    }

    public static Verb Sheet()
    {
        var name = KnownVaultCommands.Name();
        var saved = new Option<bool>("--saved")
        {
            Description = "Confirm that the current sheet is stored outside the cluster, instead of printing it.",
        };
        return new Verb(
            "sheet",
            "Print a vault's recovery sheet: its location, its password and how to restore without the cluster. Audited.",
            "holdfast vault sheet office",
            "holdfast vault sheet office --saved"
        )
        {
            name,
            saved,
        }.Does(
            async (run, cancellationToken) =>
            {
                if (run.Get(saved))
                {
                    var confirm = VaultApi.ConfirmSheet.At(run.Get(name));
                    run.Report.Done(await run.Agent.CallAsync(confirm, new SheetConfirmation(), cancellationToken));
                    return;
                }

                var sheet = await run.Agent.CallAsync(VaultApi.ShowSheet.At(run.Get(name)), cancellationToken);
                run.Report.Result(sheet, shown => run.Report.Out.Write(shown.Text));
            }
        );
    }

    public static Verb Rotate()
    {
        var name = KnownVaultCommands.Name();
        return new Verb(
            "rotate",
            "Add a generated password to a registered vault, and seal it in the cluster. "
                + "The old password and the data key stay.",
            "holdfast vault rotate office"
        )
        {
            name,
        }.Does(
            async (run, cancellationToken) =>
            {
                var add = VaultApi.AddKey.At(run.Get(name));
                run.Report.Done(await run.Agent.CallAsync(add, new KeyAsked(Use: true), cancellationToken));
                ShowNextStep(run, run.Get(name));
            }
        );
    }

    private static void ShowNextStep(Invocation run, string vault)
    {
        if (!run.Report.Json)
            run.Report.Line(StoredVaults.Hint(vault));
    }
}
