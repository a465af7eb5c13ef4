using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;

namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class TerminalEscapeTests
{
    [Fact]
    public async Task An_error_escapes_the_control_characters_that_it_quotes()
    {
        var ran = await CommandLineRun.OfAsync(["config", "check", "-"], "name: \"a\\e[2J\\x9b\\a\"");

        Assert.Contains(@"a\x1b[2J\x9b\x07", ran.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(ran.Error.TrimEnd(), char.IsControl);
    }

    [Theory]
    [InlineData(true, @"a\x1b[31m")]
    [InlineData(false, "a\e[31m")]
    public async Task Output_is_escaped_on_a_terminal_and_exact_in_a_pipe(bool terminal, string shown)
    {
        var directory = Directory.CreateTempSubdirectory("a\e[31m");
        try
        {
            var path = Path.Join(directory.FullName, "roles.yaml");
            await File.WriteAllTextAsync(path, "name: a");

            var ran = await CommandLineRun.OfAsync(["config", "check", path], outIsTerminal: terminal);

            Assert.Contains(shown, ran.Out, StringComparison.Ordinal);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    [Fact]
    public void A_table_keeps_its_colors_and_its_rows()
    {
        using var screen = new StringWriter();
        using var terminal = new TerminalWriter(screen, styles: true);

        new TextTable("A", "B").Row("\e[32m\n", "failed").Write(terminal, new Palette(enabled: true), 80);

        Assert.Equal("\e[1mA             B\e[0m\n\\x1b[32m\\x0a  \e[31mfailed\e[0m\n", screen.ToString());
    }

    [Fact]
    public async Task A_progress_step_is_escaped()
    {
        using var screen = new StringWriter();
        using var terminal = new TerminalWriter(screen, styles: true);
        var surroundings = new Surroundings
        {
            In = TextReader.Null,
            Out = terminal,
            Error = TextWriter.Null,
            OutIsTerminal = true,
            CanAsk = false,
            CanAskSecret = false,
            Width = 80,
            Environment = _ => null,
            Time = TimeProvider.System,
        };

        await ProgressView.RunAsync(new Report(surroundings, json: false), "Waiting", say =>
        {
            say("step\e[35m");
            return Task.CompletedTask;
        });

        Assert.Contains(@"step\x1b[35m", screen.ToString(), StringComparison.Ordinal);
        Assert.Contains("\e[?25l", screen.ToString(), StringComparison.Ordinal); // The spinner still hides the cursor.
    }
}
