<#
.SYNOPSIS
Backs this machine up to a Holdfast fleet server with restic. Run it as an administrator.

.DESCRIPTION
install [-AllowCommands] [-AllowRestores]   enroll, and on Windows add a scheduled task
run                                         run the jobs that are due
snapshots                                   list this machine's backups
restore SNAPSHOT TARGET [PATH...]           restore into a directory
set-url URL                                 use a new URL of the fleet server
uninstall                                   remove the task, the credentials and restic
#>
#Requires -Version 5.1
[CmdletBinding(PositionalBinding = $false)]
param(
    [Parameter(Position = 0)] [string] $Action,
    [Parameter(Position = 1, ValueFromRemainingArguments = $true)] [string[]] $Operands = @(),
    [switch] $AllowCommands,
    [switch] $AllowRestores
)
Set-StrictMode -Version 2
$ErrorActionPreference = 'Stop'

$Token = '@TOKEN@'
$Authority = '@AUTHORITY@'
$ResticSource = '@RESTIC@'
$ResticSha256 = '@RESTIC_SHA256@'

$Utf8 = New-Object Text.UTF8Encoding $false
$Log = New-Object 'Collections.Generic.Queue[string]'
$State = @{ Config = $null; Run = $null; Summary = $null; HasErrors = $false; NeedsPostCommand = $false }

#region Windows: the only calls that differ by system

$OnWindows = [Environment]::OSVersion.Platform -eq 'Win32NT'
$TaskName = 'Holdfast Fleet'
$Directory = if ($env:HOLDFAST_FLEET) { $env:HOLDFAST_FLEET }
    elseif ($OnWindows) { Join-Path $env:ProgramW6432 'Holdfast Fleet' }
    else { '/opt/holdfast-fleet' }
$Restic = Join-Path $Directory $(if ($OnWindows) { 'restic.exe' } else { 'restic' })
$Os = if ($OnWindows) { 'windows' } else { 'linux' }
$SnapshotOptions = @(if ($OnWindows) { '--use-fs-snapshot' })
$AbsolutePath = if ($OnWindows) { '^([A-Za-z]:[\\/]|\\\\)' } else { '^/' }
$ExcludeOption = if ($OnWindows) { '--iexclude' } else { '--exclude' }

# The server compares only the IDs that it gets, so one that cannot be read is left out.
function Get-SystemId([string] $Key) {
    try {
        if (-not $OnWindows) {
            $path = if ($Key -eq 'machine-id') { '/etc/machine-id' } else { '/sys/class/dmi/id/product_uuid' }
            [IO.File]::ReadAllText($path).Trim()
        }
        elseif ($Key -eq 'machine-id') { (Get-ItemProperty 'HKLM:\SOFTWARE\Microsoft\Cryptography').MachineGuid }
        else { (Get-CimInstance Win32_ComputerSystemProduct -OperationTimeoutSec 20).UUID }
    }
    catch { '' }
}

function Protect-Path([string] $Path) {
    if (-not $OnWindows) { & chmod 700 $Path }
    elseif ($Path -ne $Directory) { return }
    else {
        # SYSTEM and Administrators. The files in the directory inherit this.
        & icacls.exe $Path /inheritance:r /grant:r '*S-1-5-18:(OI)(CI)F' '*S-1-5-32-544:(OI)(CI)F' | Out-Null
    }
    if ($LASTEXITCODE) { throw "Cannot restrict access to $Path." }
}

function Register-Schedule([string] $Script) {
    if (-not $OnWindows) { return "Run this every five minutes: pwsh $Script run" }
    $shell = Join-Path $env:SystemRoot 'System32\WindowsPowerShell\v1.0\powershell.exe'
    $task = @{
        TaskName = $TaskName
        Action = New-ScheduledTaskAction -Execute $shell `
            -Argument "-NoProfile -NonInteractive -ExecutionPolicy Bypass -File `"$Script`" run"
        Trigger = New-ScheduledTaskTrigger -Once -At (Get-Date).AddMinutes(1) `
            -RepetitionInterval (New-TimeSpan -Minutes 5)
        Principal = New-ScheduledTaskPrincipal -UserId 'S-1-5-18' -LogonType ServiceAccount -RunLevel Highest
        Settings = New-ScheduledTaskSettingsSet -MultipleInstances IgnoreNew -StartWhenAvailable `
            -AllowStartIfOnBatteries -DontStopIfGoingOnBatteries -ExecutionTimeLimit ([TimeSpan]::Zero)
    }
    Register-ScheduledTask @task -Force | Out-Null
}

function Unregister-Schedule {
    if (-not $OnWindows) { return }
    Get-ScheduledTask | Where-Object TaskName -EQ $TaskName | Unregister-ScheduledTask -Confirm:$false
}

# The command goes into a file, because cmd.exe does not unquote its arguments as other programs do.
function Get-ShellCommand([string] $Command, [switch] $Dump) {
    if (-not $OnWindows -and $Dump) { return '/bin/bash', '-o', 'pipefail', '-c', '--', $Command }
    if (-not $OnWindows) { return '/bin/sh', '-c', '--', $Command }
    Write-File 'command.cmd' "@echo off`r`nchcp 65001 >nul`r`n$Command`r`nexit /b %errorlevel%`r`n"
    $env:ComSpec, '/d', '/c', (Get-Path 'command.cmd')
}

function Stop-Child([Diagnostics.Process] $Process) {
    if ($Process.HasExited) { return }
    # Windows PowerShell can turn a program's error output into an exception.
    $ErrorActionPreference = 'Continue'
    if ($OnWindows) { & taskkill.exe /pid $Process.Id /t /f | Out-Null }
    else { $Process.Kill($true) }
}

#endregion

# An installed script belongs to the directory that it is in.
if (Test-Path -LiteralPath (Join-Path $PSScriptRoot 'credential')) {
    $Directory = $PSScriptRoot
    $Restic = Join-Path $Directory (Split-Path -Leaf $Restic)
}

function Get-Path([string] $Name) { Join-Path $Directory $Name }

function Test-File([string] $Name) { [IO.File]::Exists((Get-Path $Name)) }

function Read-File([string] $Name) { [IO.File]::ReadAllText((Get-Path $Name)) }

function Write-File([string] $Name, [string] $Text) { Write-Path (Get-Path $Name) $Text }

function Write-Path([string] $Path, [string] $Text) {
    $bytes = $Utf8.GetBytes($Text)
    [IO.File]::Delete("$Path.new")
    $stream = [IO.File]::Open("$Path.new", 'CreateNew')
    try {
        $stream.Write($bytes, 0, $bytes.Length)
        $stream.Flush($true)
    }
    finally { $stream.Dispose() }
    if ([IO.File]::Exists($Path)) { [IO.File]::Replace("$Path.new", $Path, [NullString]::Value) }
    else { [IO.File]::Move("$Path.new", $Path) }
}

function Get-List([string] $Lines, [string] $Key) {
    foreach ($line in $Lines -split '\r?\n') {
        if ($line.StartsWith("$Key ", [StringComparison]::Ordinal)) { $line.Substring($Key.Length + 1) }
    }
}

function Get-Value([string] $Lines, [string] $Key) { "$(Get-List $Lines $Key | Select-Object -First 1)" }

function Get-Setting([string] $Key) { (Get-Value $State.Config $Key).Trim() }

function Get-Allowed { Get-List $State.Config 'allow' | ForEach-Object { $_.Trim() } }

# Windows PowerShell lacks Get-FileHash if it inherits the module path of PowerShell 7.
function Get-Digest([byte[]] $Bytes) {
    -join ([Security.Cryptography.SHA256]::Create().ComputeHash($Bytes) | ForEach-Object { $_.ToString('x2') })
}

function Get-Sha256([string] $Name) { Get-Digest ([IO.File]::ReadAllBytes((Get-Path $Name))) }

function Import-Config {
    if (-not (Test-File 'config')) {
        throw "Cannot read $(Get-Path 'config'). Run this as an administrator, after 'install'."
    }
    $State.Config = Read-File 'config'
    if ((Get-Setting 'format') -ne '1') { throw "$(Get-Path 'config') does not have the line 'format 1'." }
}

# Returns nothing if another process has the lock.
function Lock-Directory {
    try { [IO.File]::Open((Get-Path 'lock'), 'OpenOrCreate', 'ReadWrite', 'None') }
    catch [IO.IOException] { if (-not (Test-File 'lock')) { throw } }
}

# Compiled, because certificates are checked on a thread that cannot run a script block.
$PinSource = @'
using System;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

public static class HoldfastPin
{
    public static RemoteCertificateValidationCallback To(string[] authorities)
    {
        return (sender, certificate, sent, errors) =>
        {
            if ((errors & ~SslPolicyErrors.RemoteCertificateChainErrors) != 0) return false;
            var chain = new X509Chain();
            chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
            chain.ChainPolicy.VerificationFlags = X509VerificationFlags.AllowUnknownCertificateAuthority;
            foreach (var authority in authorities)
                chain.ChainPolicy.ExtraStore.Add(new X509Certificate2(Convert.FromBase64String(authority)));
            if (!chain.Build(new X509Certificate2(certificate))) return false;
            var root = chain.ChainElements[chain.ChainElements.Count - 1].Certificate;
            return Array.IndexOf(authorities, Convert.ToBase64String(root.RawData)) >= 0;
        };
    }
}
'@

# Returns Status, Body and Problem. Status is 0 without a trusted connection.
function Send-Request([string] $Path, $Body, [int] $Seconds = 120) {
    if (-not ('HoldfastPin' -as [type])) { Add-Type $PinSource -IgnoreWarnings -WarningAction SilentlyContinue }
    $url = Get-Setting 'url'
    $authorities = [regex]::Matches((Read-File 'ca.pem'), '(?s)BEGIN CERTIFICATE-+(.*?)-+END') |
        ForEach-Object { $_.Groups[1].Value -replace '\s' }
    $request = [Net.WebRequest]::CreateHttp($url + $Path)
    $request.ServerCertificateValidationCallback = [HoldfastPin]::To(@($authorities))
    $request.AllowAutoRedirect = $false
    $request.KeepAlive = $false
    $request.Timeout = $request.ReadWriteTimeout = $Seconds * 1000
    if (Get-Setting 'machine') {
        $login = $Utf8.GetBytes("$(Get-Setting 'machine'):$(Read-File 'credential')")
        $request.Headers['Authorization'] = "Basic $([Convert]::ToBase64String($login))"
    }
    try {
        if ($null -ne $Body) {
            $bytes = $Utf8.GetBytes($Body)
            $request.Method = 'POST'
            $request.ContentType = 'text/plain'
            $stream = $request.GetRequestStream()
            $stream.Write($bytes, 0, $bytes.Length)
            $stream.Dispose()
        }
        $response = $request.GetResponse()
    }
    catch [Net.WebException] {
        $failure = $_.Exception
        while ($failure -isnot [Net.WebException]) { $failure = $failure.InnerException }
        $response = $failure.Response
        if (-not $response) {
            $problem = "No trusted connection to ${url}: $($failure.Message)"
            $isCertificate = $failure.GetBaseException() -is [Security.Authentication.AuthenticationException]
            if ($isCertificate -and (Get-Setting 'machine')) {
                $problem += " Check the clock. If the server has a new URL, run 'set-url URL'." +
                    " If this machine was rolled back to before the CA was replaced, run 'uninstall'," +
                    " and install the script from 'holdfast fleet add $(Get-Setting 'machine') --replace'."
            }
            return @{ Status = 0; Body = ''; Problem = $problem }
        }
    }
    try {
        $status = [int] $response.StatusCode
        $text = (New-Object IO.StreamReader $response.GetResponseStream(), $Utf8).ReadToEnd()
    }
    finally { $response.Dispose() }
    $problem = if ($status -ge 300) { "$url answered ${status}: $((Get-Value $text 'message') -replace '\p{Cc}')" }
    @{ Status = $status; Body = $text; Problem = $problem }
}

function Get-ResticVersion { ("$(& $Restic version)" -split ' ')[1] }

function Get-Description {
    $version = Get-ResticVersion
    $lines = "hostname $([Net.Dns]::GetHostName())", "os $Os", 'client restic', "version $version"
    foreach ($key in 'machine-id', 'hardware-id') {
        # Hashed, because other programs derive keys from the machine ID.
        $id = "$(Get-SystemId $key)"
        if ($id.Length -ge 32) { $lines += "$key " + (Get-Digest $Utf8.GetBytes("holdfast $id")) }
    }
    if ($Os -eq 'windows') {
        $lines += 'feature vss'
        if ($version -notlike '0.17.*') { $lines += 'feature exclude-cloud-files' }
    }
    ($lines + @(Get-Allowed | ForEach-Object { "allow $_" }) -join "`n") + "`n"
}

function Install-Restic {
    $download = Get-Path 'download'
    if ($ResticSource -match '^https?://') { (New-Object Net.WebClient).DownloadFile($ResticSource, $download) }
    else { [IO.File]::WriteAllBytes($download, [IO.File]::ReadAllBytes($ResticSource)) }
    $found = Get-Sha256 'download'
    if ($found -ne $ResticSha256) { throw "$ResticSource has the SHA-256 hash $found, not $ResticSha256." }
    if ($ResticSource -like '*.zip') {
        Add-Type -AssemblyName System.IO.Compression.FileSystem
        $archive = [IO.Compression.ZipFile]::OpenRead($download)
        try {
            $entries = @($archive.Entries | Where-Object Name -Like 'restic*')
            if ($entries.Count -ne 1) { throw "$ResticSource does not contain exactly one restic program." }
            [IO.Compression.ZipFileExtensions]::ExtractToFile($entries[0], $Restic, $true)
        }
        finally { $archive.Dispose() }
    }
    else { [IO.File]::Copy($download, $Restic, $true) }
    [IO.File]::Delete($download)
    Protect-Path $Restic
    if ((Get-ResticVersion) -notmatch '^(0\.(1[7-9]|[2-9]\d)\.|[1-9])') {
        throw "$ResticSource is not restic 0.17 or later."
    }
}

function Install-Client {
    if (Test-File 'config') { throw "This machine is already enrolled. Run 'uninstall' first." }
    if (-not $Token) { throw 'The installed script has no token. Run the one that you copied to this machine.' }
    $created = [IO.Directory]::CreateDirectory($Directory)
    # The credential outlasts a failed attempt, so that a lost response does not waste the token.
    if (-not (Test-File 'credential')) {
        if ($created.GetFileSystemInfos().Count) { throw "$Directory is not empty." }
        Protect-Path $Directory
        $random = New-Object byte[] 32
        [Security.Cryptography.RandomNumberGenerator]::Create().GetBytes($random)
        Write-File 'credential' (-join ($random | ForEach-Object { $_.ToString('x2') }))
    }
    Install-Restic
    # A multi-use token must not stay on every machine.
    Write-File 'holdfast-fleet.ps1' ([IO.File]::ReadAllText($PSCommandPath).Replace($Token, ''))
    Write-File 'ca.pem' "$Authority`n"
    $parts = $Token -split ','
    $State.Config = "format 1`nurl $($parts[1])`n"
    if ($AllowCommands) { $State.Config += "allow commands`n" }
    if ($AllowRestores) { $State.Config += "allow restores`n" }
    $answer = Send-Request '/v1/enroll' "secret $($parts[3])`ncredential $(Read-File 'credential')`n$(Get-Description)"
    if ($answer.Problem) { throw $answer.Problem }
    foreach ($key in 'machine', 'vault', 'password') { $State.Config += "$key $(Get-Value $answer.Body $key)`n" }
    Register-Schedule (Get-Path 'holdfast-fleet.ps1')
    # Written last, so that a failed installation can be repeated.
    Write-File 'config' $State.Config
    "Enrolled as $(Get-Setting 'machine')."
}

# Windows PowerShell passes quotes in arguments on unescaped, so the command line is built here.
function Get-StartInfo([string[]] $Command) {
    $start = New-Object Diagnostics.ProcessStartInfo $Command[0]
    $start.UseShellExecute = $false
    $start.Arguments = ($Command | Select-Object -Skip 1 | ForEach-Object {
            if ($_ -match '^[\w/-]+\z') { $_ }
            else { '"' + ($_ -replace '(\\*)"', '$1$1\"' -replace '(\\+)\z', '$1$1') + '"' }
        }) -join ' '
    $start
}

function Get-ResticStartInfo([string[]] $Arguments) {
    $common = $Restic, "--cacert=$(Get-Path 'ca.pem')", "--cache-dir=$(Get-Path 'cache')", '--retry-lock=30m'
    $start = Get-StartInfo ($common + $Arguments)
    $variables = $start.EnvironmentVariables
    foreach ($name in 'REPOSITORY_FILE', 'PASSWORD_FILE', 'PASSWORD_COMMAND') { $variables.Remove("RESTIC_$name") }
    $variables['RESTIC_REPOSITORY'] = "rest:$(Get-Setting 'url')$(Get-Setting 'vault')"
    $variables['RESTIC_PASSWORD'] = Get-Setting 'password'
    $variables['RESTIC_REST_USERNAME'] = Get-Setting 'machine'
    $variables['RESTIC_REST_PASSWORD'] = Read-File 'credential'
    $start
}

function Invoke-Restic([string[]] $Arguments) {
    $process = [Diagnostics.Process]::Start((Get-ResticStartInfo $Arguments))
    $process.WaitForExit()
    exit $process.ExitCode
}

# restic takes patterns, and a path must match only itself.
function Get-LiteralPattern([string] $Path) { $Path -replace '[[*?]', '[$0]' }

# restic would skip a path that is not in the snapshot, and exit with 0.
function Assert-InSnapshot([string] $Snapshot, [string] $Path) {
    if ($Path -notlike '/*') { throw "The path '$Path' does not begin with /. Write C:\Users as /C/Users." }
    $start = Get-ResticStartInfo 'ls', '--json', '--', $Snapshot, $Path
    $start.RedirectStandardOutput = $start.RedirectStandardError = $true
    $start.StandardOutputEncoding = $start.StandardErrorEncoding = $Utf8
    $process = [Diagnostics.Process]::Start($start)
    $errors = $process.StandardError.ReadToEndAsync()
    $found = $process.StandardOutput.ReadToEnd().Contains('"message_type":"node"')
    $process.WaitForExit()
    if ($process.ExitCode) { throw "Cannot read snapshot ${Snapshot}: $($errors.Result)" }
    if (-not $found) { throw "$Path is not in snapshot $Snapshot. Nothing was restored." }
}

# Only the server knows which backups completed.
function Resolve-Snapshot([string] $Snapshot) {
    if ($Snapshot -cnotmatch '^latest(:|$)') { return $Snapshot }
    $response = Send-Request "/v1/latest?directory=$([Uri]::EscapeDataString($Snapshot -replace '^latest:?'))"
    if ($response.Status -eq 404) { return $Snapshot }
    if ($response.Problem) { throw $response.Problem }
    Get-List $response.Body 'warning' | ForEach-Object { Write-Warning $_ }
    $id = Get-Value $response.Body 'snapshot'
    if (-not $id) { throw "No matching backup has completed intact. Give a snapshot's ID." }
    $id + $Snapshot.Substring('latest'.Length)
}

function Get-RestoreArgument([string] $Snapshot, [string] $Target, [string[]] $Paths) {
    'restore', "--target=$Target"
    foreach ($path in $Paths) {
        Assert-InSnapshot $Snapshot $path
        "--include=$(Get-LiteralPattern $path)"
    }
    '--', $Snapshot
}

function Add-Log([string] $Line) {
    $Log.Enqueue($Line)
    if ($Log.Count -gt 1000) { [void] $Log.Dequeue() }
}

# Returns whether the server cancels the job. The job outlasts a failover of the server.
function Send-Progress([string] $Status) {
    try { (Get-Value (Send-Request "/v1/runs/$($State.Run)/progress" $Status 10).Body 'cancel') -eq 'yes' }
    catch { $false }
}

# Runs restic, or a hook for at most Limit seconds. Returns its exit code.
function Invoke-Step([Diagnostics.ProcessStartInfo] $Start, [string] $Hook, [int] $Limit) {
    $Start.RedirectStandardOutput = $Start.RedirectStandardError = $true
    $Start.StandardOutputEncoding = $Start.StandardErrorEncoding = $Utf8
    $Start.EnvironmentVariables['RESTIC_PROGRESS_FPS'] = '0.2'
    $process = [Diagnostics.Process]::Start($Start)
    try { $stopped = Watch-Step $process $Hook $Limit }
    finally { Stop-Child $process }
    if ($stopped) { return $stopped }
    if (-not $Hook -or $process.ExitCode -eq 0) { return $process.ExitCode }
    # A pre-command that failed could clean up. One that was killed could not, so the post-command follows it.
    $State.NeedsPostCommand = $false
    Add-Log "The $Hook failed with exit code $($process.ExitCode)."
    1
}

# Collects a step's output and reports its progress. Returns an exit code if the step must be stopped.
function Watch-Step([Diagnostics.Process] $Process, [string] $Hook, [int] $Limit) {
    $readers = $Process.StandardOutput, $Process.StandardError
    $reads = $readers[0].ReadLineAsync(), $readers[1].ReadLineAsync()
    $clock = [Diagnostics.Stopwatch]::StartNew()
    $status, $due, $lastAlive = '', 2, 0
    while ($true) {
        $exited, $now = $Process.HasExited, $clock.Elapsed.TotalSeconds
        if (-not $exited) { $lastAlive = $now }
        if ($Hook -and $lastAlive -gt $Limit) {
            Add-Log "The $Hook timed out after $Limit s and was killed."
            return 1
        }
        # A service that a hook started may keep the pipes open, and write to them.
        if ($Hook -and $now -gt $lastAlive + 3) { return }
        $open = [Threading.Tasks.Task[]] @($reads | Where-Object { $_ })
        if (-not $open.Count) { if ($Process.WaitForExit(1000)) { return } }
        elseif ([Threading.Tasks.Task]::WaitAny($open, 1000) -lt 0 -and $exited) { return }
        foreach ($index in 0, 1) {
            if (-not $reads[$index] -or -not $reads[$index].IsCompleted) { continue }
            $line = $reads[$index].Result
            $reads[$index] = if ($null -ne $line) { $readers[$index].ReadLineAsync() }
            if ($line -like '{"message_type":"status"*') { $status = $line }
            elseif ($line -like '{"message_type":"summary"*') { $State.Summary = $line }
            elseif ($line) { Add-Log $line }
            if ($line -like '{"message_type":"error"*') { $State.HasErrors = $true }
        }
        if ($exited -or $now -lt $due) { continue }
        # The post-command undoes the pre-command, so it is never cancelled.
        if ((Send-Progress $status) -and $Hook -ne 'post-command') {
            Add-Log 'The server cancelled the job.'
            return 130
        }
        $due = $clock.Elapsed.TotalSeconds + 10
    }
}

function Test-Link([string] $Path) {
    $name = $Path -replace '(?<=[^:\\/])[\\/]+\z'
    $item = Get-Item -LiteralPath $name -Force -ErrorAction SilentlyContinue
    $item -and $item.LinkType -in 'SymbolicLink', 'Junction'
}

# Every value from the server follows "=" or "--", so that restic cannot take it for an option.
function Invoke-Backup([string] $Job) {
    $arguments = 'backup', '--json'
    foreach ($key in 'host', 'tag') { $arguments += @(Get-List $Job $key | ForEach-Object { "--$key=$_" }) }
    $arguments += @(Get-List $Job 'exclude' | ForEach-Object { "$ExcludeOption=$_" })
    $arguments += @(Get-List $Job 'bandwidth-kib' | ForEach-Object { "--limit-upload=$_" })
    if ((Get-Value $Job 'kind') -eq 'command') {
        $arguments += "--stdin-filename=$(Get-Value $Job 'name')", '--stdin-from-command', '--'
        $arguments += Get-ShellCommand (Get-Value $Job 'command') -Dump
    }
    else {
        # A restore must not bring back a revoked credential.
        $arguments += "$ExcludeOption=$(Get-LiteralPattern $Directory)"
        if ((Get-Value $Job 'exclude-cloud-files') -eq 'yes') { $arguments += '--exclude-cloud-files' }
        if ((Get-Value $Job 'vss') -ne 'no') { $arguments += $SnapshotOptions }
        $arguments += @('--') + @(Get-List $Job 'path')
        foreach ($path in Get-List $Job 'path') {
            if (-not ([IO.Directory]::Exists($path) -or [IO.File]::Exists($path))) { Add-Log "$path does not exist." }
            elseif ((Test-Link $path) -and (Get-Value $Job 'allow-empty') -ne 'yes') {
                Add-Log "$path is a link, and only the link is saved. Name its target in the policy."
            }
            else { continue }
            $State.HasErrors = $true
        }
    }
    $code = Invoke-Step (Get-ResticStartInfo $arguments)
    # restic exits with 0 although it saved no data of a path or could not create a shadow copy.
    if ($code -eq 0 -and $State.HasErrors) { 3 } else { $code }
}

function Get-StagedFile([string] $Staging) {
    [IO.Directory]::GetFiles($Staging) | ForEach-Object { [IO.Path]::GetFileName($_) } |
        Where-Object { $_ -cmatch '^holdfast-[0-9T-]+Z-[0-9A-F]{8}\.(bak|dif|trn)\z' }
}

# Returns the exit code, and leaves the output in sqlcmd.out.
function Invoke-SqlBatch([string] $Job, [string[]] $Verified) {
    $lines = @("DECLARE @files nvarchar(max) = N'") + $Verified + "';" + @(Get-List $Job 'sql')
    Write-File 'sqlcmd.sql' (($lines -join "`n") + "`n")
    Write-File 'sqlcmd.out' ''
    $start = Get-StartInfo @(
        'sqlcmd', '-b', '-x', '-C', '-w', '4000', '-d', 'master', '-S', (Get-Value $Job 'instance'),
        '-i', (Get-Path 'sqlcmd.sql'), '-o', (Get-Path 'sqlcmd.out'))
    foreach ($file in Get-List $Job 'login-file') {
        $login = [IO.File]::ReadAllLines($file)
        if ($login.Count -lt 2) { throw "$file must have the login and its password on two lines." }
        $start.EnvironmentVariables['SQLCMDUSER'] = $login[0]
        $start.EnvironmentVariables['SQLCMDPASSWORD'] = $login[1]
    }
    Invoke-Step $start
}

# The job's T-SQL decides which backups are due. It prints restore.sql, and the files that later snapshots need.
function Invoke-SqlServerBackup([string] $Job) {
    $staging = Get-Value $Job 'path'
    $restore = Join-Path $staging 'restore.sql'
    $header = "-- Holdfast SQL Server backups, format 1, job $(Get-Value $Job 'tag')`n"
    if (-not [IO.File]::Exists($restore)) { Write-Path $restore $header }
    $previous = [IO.File]::ReadAllText($restore)
    if (-not $previous.StartsWith($header, [StringComparison]::Ordinal)) {
        throw "$restore belongs to another job. If that job is gone, delete the file."
    }
    $code = Invoke-SqlBatch $Job @(Get-StagedFile $staging | Where-Object { $previous.Contains($_) })
    $output = Read-File 'sqlcmd.out'
    $messages = @($output -split '\r?\n' | Where-Object { $_ -cnotmatch '^(restore |keep |staged |$)' })
    $messages | ForEach-Object { Add-Log $_ }
    if ($code -eq 130) { return $code }
    if ($code -or (Get-Value $output 'staged') -ne 'yes') {
        throw "sqlcmd did not finish (exit code $code): $(($Log | Select-Object -Last 6) -join ' / ')"
    }
    $present, $needed = @(Get-StagedFile $staging), @(Get-List $output 'keep')
    foreach ($name in $needed) {
        if ($name -notin $present) { throw "$name is not in $staging. The server must run on this machine." }
    }
    Write-Path $restore ($header + (@(Get-List $output 'restore') -join "`n") + "`n")
    # A shadow copy could change the differential base.
    $code = Invoke-Backup "vss no`n$Job"
    # Until a complete snapshot has it, a log backup is the only copy of its log.
    if ($code) { return $code }
    foreach ($name in $present | Where-Object { $_ -notin $needed }) {
        try {
            [IO.File]::Delete((Join-Path $staging $name))
            Add-Log "Deleted the superseded $name, which this snapshot has."
        }
        catch { Add-Log "warning: the superseded $name could not be deleted: $_" }
    }
    0
}

function Invoke-Hook([string] $Job, [string] $Hook, [string] $Result) {
    $command, $limit = (Get-Value $Job $Hook), (Get-Value $Job 'command-timeout-seconds')
    if (-not $command) { return 0 }
    $start = Get-StartInfo (Get-ShellCommand $command)
    $start.EnvironmentVariables['HOLDFAST_RESULT'] = $Result
    Invoke-Step $start $Hook $(if ($limit) { $limit } else { 600 })
}

function Invoke-BackupWithHook([string] $Job) {
    $code, $after, $State.NeedsPostCommand = 1, 0, $true
    try {
        $before = Invoke-Hook $Job 'pre-command'
        $code = if ($before) { $before }
            elseif ((Get-Value $Job 'kind') -eq 'sqlserver') { Invoke-SqlServerBackup $Job }
            else { Invoke-Backup $Job }
    }
    finally {
        $result = if ($code) { 'failed' } else { 'ok' }
        if ($State.NeedsPostCommand) { $after = Invoke-Hook $Job 'post-command' $result }
    }
    # An interrupted run raises no alert, so it must not hide a failed post-command.
    if ($after -and $code -in 0, 130) { $after } else { $code }
}

function Invoke-Restore([string] $Job) {
    $target = Get-Value $Job 'target'
    if ($target -cnotmatch $AbsolutePath) { throw 'The target must be an absolute path.' }
    $arguments = Get-RestoreArgument (Get-Value $Job 'snapshot') $target @(Get-List $Job 'path')
    Invoke-Step (Get-ResticStartInfo (@('--json') + $arguments))
}

function Invoke-Job([string] $Job) {
    $kind = Get-Value $Job 'kind'
    $hasHook = (Get-Value $Job 'pre-command') -or (Get-Value $Job 'post-command')
    $needs = if ($kind -eq 'restore') { 'restores' }
        elseif ($kind -in 'command', 'sqlserver' -or $hasHook) { 'commands' }
    if ($needs -and @(Get-Allowed) -notcontains $needs) {
        Add-Log "This machine does not allow $needs. To allow them, add 'allow $needs' to $(Get-Path 'config')."
        return 77
    }
    try {
        if ($kind -eq 'restore') { Invoke-Restore $Job }
        elseif ($kind -in 'files', 'command', 'sqlserver') { Invoke-BackupWithHook $Job }
        else { throw "restic cannot run a job of kind '$kind'." }
    }
    catch {
        Add-Log "$_"
        1
    }
}

# A poll would end the run as interrupted, so nothing else happens until the server has the result.
function Send-Result {
    if (-not (Test-File 'result')) { return }
    $result = Read-File 'result'
    $path = "/v1/runs/$(Get-Value $result 'run')/result?exit=$(Get-Value $result 'exit')"
    $answer = Send-Request $path ($result -split "`n", 3)[2]
    if ($answer.Status -in 400, 404, 409, 413) { Write-Warning "A result was rejected. $($answer.Problem)" }
    elseif ($answer.Problem) { throw "$($answer.Problem) The result is kept for the next run." }
    [IO.File]::Delete((Get-Path 'result'))
}

# The server notices clones by the token that each poll returns. Backups work without it.
$PollTokenFile = Join-Path 'cache' 'poll-token-v1'

function Read-PollToken {
    $saved = try { (Read-File $PollTokenFile).Trim() } catch { '' }
    if ($saved -match '^[A-Za-z0-9-]{1,100}\z') { $saved } else { 'none' }
}

function Save-PollToken([string] $Value) {
    try {
        [void] [IO.Directory]::CreateDirectory((Get-Path 'cache'))
        Write-File $PollTokenFile $Value
    }
    catch { Write-Warning "The poll token could not be saved. $_" }
}

function Request-Job {
    $body = "$(Get-Description)ca-sha256 $(Get-Sha256 'ca.pem')`npoll-token $(Read-PollToken)`n"
    $answer = Send-Request '/v1/poll' $body
    if ($answer.Problem) { throw $answer.Problem }
    Get-List $answer.Body 'poll-token' | ForEach-Object { Save-PollToken $_ }
    Get-List $answer.Body 'notice' | ForEach-Object { Write-Warning ($_ -replace '\p{Cc}') }
    if ((Get-Value $answer.Body 'ca-sha256') -ne (Get-Sha256 'ca.pem')) {
        $authorities = Send-Request '/v1/ca' $null
        if ($authorities.Body -like '*END CERTIFICATE*') { Write-File 'ca.pem' $authorities.Body }
        else { Write-Warning "The server's new CA could not be fetched. $($authorities.Problem)" }
    }
    $answer.Body
}

function Invoke-DueJob {
    Import-Config
    $lock = Lock-Directory
    if (-not $lock) { return 'Another run is in progress.' }
    $failed = $false
    try {
        while ($true) {
            Send-Result
            $job = Request-Job
            $State.Run, $State.Summary, $State.HasErrors = (Get-Value $job 'run'), $null, $false
            if (-not $State.Run) { break }
            if ($State.Run -notmatch '^[A-Za-z0-9_-]+$') { throw 'The server sent an invalid run ID.' }
            $Log.Clear()
            $code = Invoke-Job $job
            # A character takes up to three bytes, and the server accepts 256 KiB.
            $output = (@($Log) + $State.Summary) -join "`n"
            $output = $output.Substring([Math]::Max(0, $output.Length - 80000))
            Write-File 'result' "run $($State.Run)`nexit $code`n$output`n"
            "Run $($State.Run) ($(Get-Value $job 'kind')) ended with exit code $code."
            if ($code -ne 0) { $failed = $true }
            Import-Config
        }
    }
    catch {
        Write-File 'errors.log' "$(Get-Date -Format s) $_`n"
        throw
    }
    finally { $lock.Dispose() }
    if ($failed) { throw 'A job did not complete. Its log is in the console.' }
}

function Save-ServerUrl([string] $Url) {
    if ($Url -cnotmatch '^https://[A-Za-z0-9._:\[\]-]+\z') {
        throw "'$Url' is not a URL such as https://backup.example.com:7410."
    }
    $before = Get-Setting 'url'
    $State.Config = $State.Config -creplace '(?m)^url [^\r\n]*', "url $Url"
    $answer = Send-Request "$(Get-Setting 'vault')config" $null
    if ($answer.Problem) { throw "$($answer.Problem) This machine still uses $before." }
    Write-File 'config' $State.Config
    "Machine $(Get-Setting 'machine') uses $Url from its next poll."
}

function Uninstall-Client {
    if (-not (Test-File 'credential')) { throw "Nothing is installed in $Directory, or you are not an administrator." }
    $lock = Lock-Directory
    if (-not $lock) { throw 'A job is running. Try again when it has ended.' }
    try { Unregister-Schedule } finally { $lock.Dispose() }
    if ([IO.Directory]::Exists((Get-Path 'cache'))) { Remove-Item -LiteralPath (Get-Path 'cache') -Recurse -Force }
    [IO.File]::Delete($Restic)
    $names = 'config', 'ca.pem', 'download', 'holdfast-fleet.ps1', 'command.cmd', 'result', 'errors.log', 'lock'
    foreach ($name in $names + 'sqlcmd.sql' + 'sqlcmd.out' + 'credential') {
        $name, "$name.new" | ForEach-Object { [IO.File]::Delete((Get-Path $_)) }
    }
    try { [IO.Directory]::Delete($Directory) } catch [IO.IOException] { Write-Warning "$Directory was kept: $_" }
    'Uninstalled. The backups stay on the server. Unless this is a clone, run there: holdfast fleet revoke NAME'
}

try {
    # Older versions of .NET Framework do not offer TLS 1.2 by default.
    if ($PSVersionTable.PSVersion.Major -lt 6) { [Net.ServicePointManager]::SecurityProtocol = 'Tls12' }
    if ($Operands -and $Action -notin 'restore', 'set-url') { throw "Unknown argument '$($Operands[0])'." }
    if ($Action -in 'snapshots', 'restore', 'set-url') { Import-Config }
    switch ($Action) {
        'install' { Install-Client }
        'run' { Invoke-DueJob }
        'snapshots' { Invoke-Restic 'snapshots' }
        'restore' {
            if ($Operands.Count -lt 2 -or $Operands -contains '') { throw 'Usage: restore SNAPSHOT TARGET [PATH...]' }
            # restic starts in the directory of the process, often System32, and not at PowerShell's location.
            $target = $ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($Operands[1])
            $snapshot = Resolve-Snapshot $Operands[0]
            Invoke-Restic (Get-RestoreArgument $snapshot $target @($Operands | Select-Object -Skip 2))
        }
        'set-url' {
            if ($Operands.Count -ne 1) { throw 'Usage: set-url URL' }
            Save-ServerUrl $Operands[0].TrimEnd('/')
        }
        'uninstall' { Uninstall-Client }
        default { throw 'Give one of: install, run, snapshots, restore, set-url, uninstall.' }
    }
}
catch {
    [Console]::Error.WriteLine("error: $_")
    exit 1
}
