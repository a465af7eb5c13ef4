using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;

namespace Holdfast.Cli.Databases.Replicated;

/// <summary><c>holdfast database credentials</c></summary>
internal static class DatabaseCredentialsCommand
{
    public static Verb Create()
    {
        var name = SettingsOptions.Name();
        var password = new Option<bool>("--password") { Description = "Print only the password." };
        var ca = new Option<bool>("--ca") { Description = "Print only the CA certificate." };
        return new Verb(
            "credentials",
            "Show a replicated database's administrator password and CA certificate.",
            "holdfast database credentials orders",
            "holdfast database credentials orders --ca"
        )
        {
            name,
            password,
            ca,
        }.Does(
            async (run, cancellationToken) =>
            {
                if (new[] { run.Get(password), run.Get(ca), run.Json }.Count(given => given) > 1)
                    throw new UsageException("options-conflict", "Use only one of --password, --ca and --json.");

                var call = ReplicatedDatabaseApi.GetCredentials.At(run.Get(name));
                await run.ShowAsync(call, Write, cancellationToken);

                void Write(DatabaseCredentials credentials)
                {
                    string[] certificate = credentials.CaCertificate.Split('\n');
                    string[] lines =
                        run.Get(password) ? [credentials.Password]
                        : run.Get(ca) ? certificate
                        :
                        [
                            $"User:      {credentials.User}",
                            $"Password:  {credentials.Password}",
                            $"Connect:   {credentials.ConnectionString}",
                            "",
                            .. certificate,
                        ];
                    Array.ForEach(lines, run.Report.Line);
                }
            }
        );
    }
}
