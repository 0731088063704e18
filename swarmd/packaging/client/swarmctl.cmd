@echo off
rem swarmctl for Windows: needs Java 25 or later. Options for the JVM: SWARMCTL_JAVA_OPTS.
rem Paths may contain parentheses, so there are no blocks. Variables have a prefix because Compose files can read them.
setlocal EnableExtensions DisableDelayedExpansion
for %%d in ("%~dp0..") do set "_SC_ROOT=%%~fd"
set "_SC_JAVA="
set "_SC_PROBLEM=none was found"
if defined JAVA_HOME call :try_java "%JAVA_HOME:"=%\bin\java.exe"
if not defined _SC_JAVA for %%j in (java.exe) do call :try_java "%%~$PATH:j"
if not defined _SC_JAVA goto no_java

set "_SC_SHARE=-Xshare:auto"
if not defined LOCALAPPDATA goto run
set "_SC_CACHE=%LOCALAPPDATA%\swarmctl\@VERSION@-%_SC_VERSION%.jsa"
if not exist "%_SC_CACHE%" if not defined CI call :create_cache
if exist "%_SC_CACHE%" set "_SC_SHARE=-XX:SharedArchiveFile=%_SC_CACHE%"

:run
"%_SC_JAVA%" "@%_SC_ROOT%\bin\swarmctl.options" "%_SC_SHARE%" %SWARMCTL_JAVA_OPTS% -cp "%_SC_ROOT%\swarmctl.jar" io.swarmd.swarmctl.SwarmctlMain %*
exit /b %ERRORLEVEL%

:no_java
echo Error: swarmctl needs Java 25 or later, but %_SC_PROBLEM%. Install one, such as Temurin, or set JAVA_HOME. 1>&2
exit /b 255

:try_java
if "%~1"=="" exit /b
if not exist "%~1" exit /b
set "_SC_VERSION="
if exist "%~dp1..\release" for /f "usebackq tokens=1,2 delims==" %%a in ("%~dp1..\release") do if "%%a"=="JAVA_VERSION" set "_SC_VERSION=%%~b"
rem Some installers put a wrapper on the path.
if not defined _SC_VERSION for /f "tokens=4" %%v in ('call "%~1" -fullversion 2^>^&1') do set "_SC_VERSION=%%~v"
if not defined _SC_VERSION exit /b
set "_SC_PROBLEM=found Java %_SC_VERSION%"
for /f "delims=.+-" %%m in ("%_SC_VERSION%") do if %%m GEQ 25 set "_SC_JAVA=%~1"
exit /b

rem Only the run that creates the directory builds the cache, and others see it only when it is complete.
rem A background process would keep the caller's pipes open.
:create_cache
mkdir "%_SC_CACHE%.tmp" 2>nul
if errorlevel 1 exit /b
"%_SC_JAVA%" "@%_SC_ROOT%\bin\swarmctl.options" -Xshare:dump -XX:+AOTClassLinking "-XX:SharedClassListFile=%_SC_ROOT%\lib\classes.txt" "-XX:SharedArchiveFile=%_SC_CACHE%.tmp\new" -cp "%_SC_ROOT%\swarmctl.jar" <nul >nul 2>&1
if errorlevel 1 exit /b
move /y "%_SC_CACHE%.tmp\new" "%_SC_CACHE%" >nul 2>&1
rmdir "%_SC_CACHE%.tmp" 2>nul
exit /b
