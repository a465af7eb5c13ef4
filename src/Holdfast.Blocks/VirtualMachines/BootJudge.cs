using System.Text.RegularExpressions;

namespace Holdfast.Blocks.VirtualMachines;

/// <summary>A guest as the host sees it. Counters start with the VM; logs hold only new output.</summary>
public sealed record BootObservation(TimeSpan Elapsed)
{
    public string SerialLog { get; init; } = "";

    public string FirmwareLog { get; init; } = "";

    public string ScreenText { get; init; } = "";

    public long ReadBytes { get; init; }

    public long WrittenBytes { get; init; }

    public int Resets { get; init; }

    public bool HasPanicked { get; init; }

    public bool IsPoweredOff { get; init; }
}

/// <param name="Reason">A clause without a full stop. It contains no text from the guest.</param>
public sealed record BootVerdict(bool Booted, string Reason);

/// <summary>
/// Decides whether a guest has booted (docs/adr/0069). A pass needs positive evidence: the expected text on the
/// serial port or, if none is set, a shutdown with disk writes after the power button was pressed, which a second boot
/// must confirm. Known error messages only make a failure faster and explain it.
/// </summary>
public sealed partial class BootJudge(string? expectedText, TimeSpan timeout)
{
    /// <summary>A first boot may restart for a file system check or to relabel files.</summary>
    private const int MaxResets = 4;

    /// <summary>Longer than any text that is searched for, which may arrive in pieces.</summary>
    private const int OverlapLength = 4096;

    /// <summary>The second boot may be this much slower than the first.</summary>
    private const double ControlFactor = 1.5;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MinPressInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MaxPressInterval = TimeSpan.FromSeconds(60);

    private static readonly (string Text, string Reason)[] Failures =
    [
        ("No bootable device.", "the BIOS found no bootable disk"),
        ("No bootable option or device was found", "the UEFI firmware found no boot loader"),
        ("UEFI Interactive Shell", @"the UEFI firmware could not start \EFI\BOOT\BOOTX64.EFI and opened its shell"),
        ("grub rescue>", "GRUB stopped at its rescue prompt"),
        ("Minimal BASH-like line editing", "GRUB stopped at its command line"),
        ("Kernel panic - not syncing", "the kernel panicked"),
        ("(initramfs) ", "the boot stopped in the initramfs shell"),
        ("Entering emergency mode", "the boot stopped in emergency mode"),
        ("You are in emergency mode", "the boot stopped in emergency mode"),
    ];

    private BootObservation _last = new(TimeSpan.Zero);
    private string _serial = "";
    private string _firmware = "";
    private TimeSpan _lastDiskActivity;
    private TimeSpan? _lastPress;
    private long? _writtenAtFirstPress;

    /// <summary>Gets whether the caller must press the power button before the next observation.</summary>
    public bool WantsPowerButton { get; private set; }

    private bool IsControl { get; init; }

    /// <summary>
    /// After a pass, returns the judge of a second boot in which the button is not pressed; null if none is needed.
    /// A guest that powers itself off in mid-boot looks like one that obeys the button, except that it does so again.
    /// </summary>
    public BootJudge? CreateControl() =>
        expectedText is null ? new(null, (_last.Elapsed * ControlFactor) + IdleTime) { IsControl = true } : null;

    /// <summary>Returns null while the result is open.</summary>
    public BootVerdict? Observe(BootObservation now)
    {
        _serial = Tail(_serial) + now.SerialLog;
        _firmware = Tail(_firmware) + now.FirmwareLog;
        if ((now.ReadBytes, now.WrittenBytes) != (_last.ReadBytes, _last.WrittenBytes))
            _lastDiskActivity = now.Elapsed;
        if (now.Resets != _last.Resets)
            _writtenAtFirstPress = null; // A press does not outlast a reset.
        _last = now;

        var verdict = Judge(now);
        WantsPowerButton = verdict is null && expectedText is null && !IsControl && IsPressDue(now);
        if (WantsPowerButton)
        {
            _lastPress = now.Elapsed;
            _writtenAtFirstPress ??= now.WrittenBytes;
        }

        return verdict;
    }

    private static string Tail(string text) => text[Math.Max(0, text.Length - OverlapLength)..];

    [GeneratedRegex(@"\x1b\[[0-9;=?]{0,32}[A-Za-z]")]
    private static partial Regex EscapeSequence();

    private BootVerdict? Judge(BootObservation now)
    {
        var serial = EscapeSequence().Replace(_serial, "");
        var output = $"{serial}\n{_firmware}\n{now.ScreenText}";
        foreach (var (text, reason) in Failures)
        {
            if (output.Contains(text, StringComparison.Ordinal))
                return new(false, reason);
        }

        if (now.HasPanicked)
            return new(false, "the kernel panicked");
        if (now.Resets > MaxResets)
            return new(false, "the guest restarts in a loop");
        if (expectedText is not null && serial.Contains(expectedText, StringComparison.Ordinal))
            return new(true, "the guest printed the expected text on its serial port");
        if (IsControl)
        {
            return now.IsPoweredOff ? new(false, "the guest powers itself off, even without the power button")
                : now.Elapsed < timeout ? null
                : new(true, "the guest kept running without the power button");
        }

        if (now.IsPoweredOff)
        {
            return now.WrittenBytes > _writtenAtFirstPress
                ? new(true, "the guest wrote to its disk and shut down when the power button was pressed")
                : new(false, "the guest powered off before it was seen to boot");
        }

        return now.Elapsed < timeout ? null : new(false, $"{MissingEvidence(now)} within {Durations.Format(timeout)}");
    }

    private string MissingEvidence(BootObservation now) =>
        expectedText is not null ? "the guest did not print the expected text on its serial port"
        : now.WrittenBytes == 0 ? "the guest did not write to its disk"
        : "the guest did not shut down on the power button";

    // Waiting for an idle disk lets the boot finish, so that the screenshot shows the running system. Presses are
    // repeated because a guest ignores them until its user space listens.
    private bool IsPressDue(BootObservation now)
    {
        var sincePress = now.Elapsed - (_lastPress ?? TimeSpan.Zero);
        var isIdle = now.Elapsed - _lastDiskActivity >= IdleTime;
        return now.WrittenBytes > 0
            && (sincePress >= MaxPressInterval || (isIdle && (_lastPress is null || sincePress >= MinPressInterval)));
    }
}
