using static Holdfast.Blocks.Scsi.CommandAccess;

namespace Holdfast.Blocks.Scsi;

/// <summary>Every supported command. Dispatch and REPORT SUPPORTED OPERATION CODES both read this table.</summary>
internal static class CommandTable
{
    private const string Range10 = "FFFFFFFF 00 FFFF 00";
    private const string Range12 = "FFFFFFFF FFFFFFFF 00 00";
    private const string Range16 = "FFFFFFFFFFFFFFFF FFFFFFFF 00 00";

    public static IReadOnlyList<ScsiCommand> All { get; } =
    [
        new("00 00 000000 00", Status, Instant((_, _) => ScsiResult.Good)), // TEST UNIT READY
        new("03 00 0000 FF 00", Always, Instant(ReportCommands.RequestSense)),
        new("08 1F FFFF FF 00", Read, BlockCommands.ReadAsync),
        new("0A 1F FFFF FF 00", Write, BlockCommands.WriteAsync),
        new("12 01 FF FFFF 00", Always, Instant(InquiryCommand.Run)),
        new("16 00 000000 00", Reservation, (unit, request) => unit.Reservations.Reserve6Async(request)),
        new("17 00 000000 00", Reservation, Instant((unit, request) => unit.Access.Release6(request))),
        new("1A 08 FF FF FF 00", Read, Instant(ModeSenseCommand.Run)),
        new("1B 01 0000 01 00", Status, BlockCommands.StartStopUnitAsync),
        new("25 00 00000000 000000 00", Status, Instant(ReportCommands.ReadCapacity10)),
        new($"28 1E {Range10}", Read, BlockCommands.ReadAsync),
        new($"2A 1A {Range10}", Write, BlockCommands.WriteAsync),
        new($"2E 12 {Range10}", Write, VerifyCommands.WriteAndVerifyAsync),
        new($"2F 12 {Range10}", Read, VerifyCommands.VerifyAsync),
        new($"34 02 {Range10}", Read, Instant(BlockCommands.Prefetch)),
        new($"35 06 {Range10}", Write, BlockCommands.SynchronizeCacheAsync),
        new($"41 08 {Range10}", Write, ProvisioningCommands.WriteSameAsync),
        new("42 00 00000000 00 FFFF 00", Write, ProvisioningCommands.UnmapAsync),
        new("5A 18 FF FF 000000 FFFF 00", Read, Instant(ModeSenseCommand.Run)),
        .. Enumerable.Range(0, 4).Select(PersistentReserveIn),
        .. Enumerable.Range(0, 7).Select(PersistentReserveOut),
        new($"88 1E {Range16}", Read, BlockCommands.ReadAsync),
        new("89 1A FFFFFFFFFFFFFFFF 000000FF 00 00", AtomicWrite, VerifyCommands.CompareAndWriteAsync),
        new($"8A 1A {Range16}", Write, BlockCommands.WriteAsync),
        new($"8E 12 {Range16}", Write, VerifyCommands.WriteAndVerifyAsync),
        new($"8F 12 {Range16}", Read, VerifyCommands.VerifyAsync),
        new($"90 02 {Range16}", Read, Instant(BlockCommands.Prefetch)),
        new($"91 06 {Range16}", Write, BlockCommands.SynchronizeCacheAsync),
        new($"93 08 {Range16}", Write, ProvisioningCommands.WriteSameAsync),
        new("9E 10 0000000000000000 FFFFFFFF 00 00", Status, Instant(ReportCommands.ReadCapacity16)),
        new($"9E 12 {Range16}", Read, Instant(ProvisioningCommands.GetLbaStatus)),
        new("A0 00 FF 000000 FFFFFFFF 00 00", Always, Instant(ReportCommands.ReportLuns)),
        new("A3 0C 87 FF FFFF FFFFFFFF 00 00", Status, Instant(ReportCommands.SupportedOperationCodes)),
        new($"A8 1E {Range12}", Read, BlockCommands.ReadAsync),
        new($"AA 1A {Range12}", Write, BlockCommands.WriteAsync),
        new($"AE 12 {Range12}", Write, VerifyCommands.WriteAndVerifyAsync),
        new($"AF 12 {Range12}", Read, VerifyCommands.VerifyAsync),
    ];

    private static readonly ScsiCommand[][] ByOperationCode =
    [
        .. Enumerable.Range(0, 256).Select(code => All.Where(command => command.OperationCode == code).ToArray()),
    ];

    public static bool HasServiceActions(byte operationCode) =>
        ByOperationCode[operationCode] is [{ ServiceAction: not null }, ..];

    public static ScsiCommand? Find(byte operationCode, int serviceAction)
    {
        foreach (var command in ByOperationCode[operationCode])
        {
            if (command.ServiceAction is null || command.ServiceAction == serviceAction)
                return command;
        }

        return null;
    }

    private static ScsiCommand PersistentReserveIn(int action) =>
        new($"5E {action:X2} 0000000000 FFFF 00", Status, (unit, request) => unit.Reservations.InAsync(request));

    private static ScsiCommand PersistentReserveOut(int action) =>
        new($"5F {action:X2} FF 0000 FFFFFFFF 00", Status, (unit, request) => unit.Reservations.OutAsync(request));

    private static CommandHandler Instant(Func<LogicalUnit, ScsiRequest, ScsiResult> run) =>
        (unit, request) => new(run(unit, request));
}
