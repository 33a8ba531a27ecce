package admin

import "golang.org/x/sys/windows"

// belongsToOtherUser trusts the group of administrators, which owns what an elevated process creates.
func belongsToOtherUser(path string) bool {
	security, err := windows.GetNamedSecurityInfo(path, windows.SE_FILE_OBJECT, windows.OWNER_SECURITY_INFORMATION)
	if err != nil || security == nil {
		return exists(path)
	}

	owner, _, ownerErr := security.Owner()
	self, selfErr := windows.GetCurrentProcessToken().GetTokenUser()
	if ownerErr != nil || selfErr != nil || owner == nil {
		return true
	}

	return !owner.Equals(self.User.Sid) && !owner.IsWellKnown(windows.WinBuiltinAdministratorsSid)
}
